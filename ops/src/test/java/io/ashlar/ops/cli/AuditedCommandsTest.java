package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.OfflineEnrolment;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.testing.SampleRewrites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requires a decision about the audit records of every command, and checks them. */
class AuditedCommandsTest extends CommandRunner {

    /** Daemons, and commands that use no metadata group or only read. */
    private static final String WITHOUT_RECORD =
            """
            agent, api, completion, config check, config example, config init, console, csi, csi-failover,
            csi-share, dev, device adopt, device describe, device export, device grow, device inspect,
            device replace, device verify, doctor, login, logout, machine adopt, metadata check,
            metadata import, metadata override, metadata readdress, metadata rebuild, relay, runner, train
            """;

    /** These need several machines, a kernel module, a second site, or a versioned bucket. */
    private static final String NEED_MORE =
            """
            attach, backup release, detach, init, join, metadata add, mount, replication test,
            rewrite finish, rewrite undo, source move, store rewind, unmount
            """;

    private static final long MIB = 1 << 20;
    private static final UUID HOLD = new UUID(5, 5);
    private static final UUID JOB = new UUID(6, 6);

    @Test
    void everyCommandIsRunOrListed() {
        List<String> lines =
                (AuditedCommands.ON_THE_TABLES + AuditedCommands.ON_SERVERS).lines().toList();
        assertEquals(
                Stream.of((WITHOUT_RECORD + "," + NEED_MORE).split(","))
                        .map(String::strip)
                        .sorted()
                        .toList(),
                CatalogCommandsTest.leaves(OptionsPage.ashlar())
                        .distinct()
                        .filter(name ->
                                lines.stream().noneMatch(line -> line.startsWith(name + " ")))
                        .sorted()
                        .toList());
    }

    @Test
    void eachCommandLeavesItsRecords(@TempDir Path directory) throws IOException {
        MemoryCluster cluster = clusterWithWork();
        connectTo(cluster);
        Path tls = directory.resolve("tls");
        OfflineEnrolment.create(tls, new HostPort("127.0.0.1", 1), directory.resolve("host"));
        Machines.publish(cluster, tls);
        environment.put("ASHLAR_TLS", tls.toString());
        Files.createDirectory(directory.resolve("main"));
        Files.createDirectory(directory.resolve("spare"));
        Files.writeString(directory.resolve("token"), "ashlar_x");
        AuditedCommands.assertRecords(
                AuditedCommands.ON_THE_TABLES
                        .replace("DIR", directory.toString())
                        .replace("HOLD", HOLD.toString())
                        .replace("JOB", JOB.toString())
                        .replace(
                                "MIRROR",
                                cluster.volume("owned")
                                        .extents()
                                        .getFirst()
                                        .mirrors()
                                        .getFirst()
                                        .toString()),
                line -> run(line) + ": " + printed(),
                () ->
                        cluster.audit().stream()
                                .filter(entry -> entry.actor().equals(MemoryCluster.CALLER.actor()))
                                .toList());
    }

    /**
     * Returns a cluster with a dead server, a hold, a job, an owner, an import and an instant
     * restore.
     */
    private static MemoryCluster clusterWithWork() {
        MemoryCluster cluster = MemoryCluster.takingSnapshots();
        VolumeId imported = cluster.create("imported", 1).volume().id();
        cluster.snapshot("imported", "held", 0);
        cluster.accept(
                new Command.HoldSnapshot(
                        new HoldRow(HOLD, cluster.snapshots().getFirst().key(), "a test", 0),
                        false));
        cluster.accept(
                SampleRewrites.start(
                        imported, SampleRewrites.IMPORT, RewriteProgress.Undo.SNAPSHOT));
        cluster.token("api", Role.ADMIN, "", Quota.NONE);
        cluster.accept(
                new Command.OnBehalf(
                        cluster.tables().tokens().rows().getFirst().id(),
                        Optional.empty(),
                        Optional.empty(),
                        new Command.StartOperation(
                                JOB,
                                7,
                                "revertVolume",
                                "imported",
                                UUID.randomUUID(),
                                false,
                                Optional.empty()),
                        ""));
        cluster.accept(new Command.RegisterRunner(1, "runner"));
        UUID id = UUID.randomUUID();
        cluster.accept(
                new Command.CreateFromSource(
                        new Command.CreateVolume(id, "instant", MIB, 0, new VolumePolicy(1, 1)),
                        id,
                        new RewriteSource(
                                RewriteSource.Kind.RESTORE,
                                "db@monday",
                                "1",
                                MIB,
                                "/store",
                                "",
                                false),
                        List.of(MIB),
                        List.of(MIB),
                        SourceProgress.initial(List.of())));
        Opener owner = new Opener("web", id, id, "nbd0", id, "");
        cluster.accept(
                new Command.TakeVolume(cluster.create("owned", 1).volume().id(), owner, false));
        cluster.addServer(4);
        List.of(1, 2, 3, 4).forEach(server -> cluster.report(server, List.of()));
        cluster.addServer(5);
        cluster.expire(5);
        return cluster;
    }
}
