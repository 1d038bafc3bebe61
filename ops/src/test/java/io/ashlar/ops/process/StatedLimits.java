package io.ashlar.ops.process;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.Period;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.RemoteSettings;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.ops.testing.MemoryCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The sizes and counts that the manual states as limits, with a request for each. The numbers are
 * the manual's, and not the constants of the code.
 */
final class StatedLimits {

    private static final Period HOURLY = Period.parse("1h");
    private static final VolumePolicy ONE_MIRROR = new VolumePolicy(1, 1);
    private static final RemoteSettings REMOTE =
            new RemoteSettings(List.of("https://dr.example"), "/token", "", "", 0, 0, 1);

    /** Builds the command with the size {@code n}, or for the n-th item, after what it needs. */
    interface Request {
        Command build(MemoryCluster cluster, int n);
    }

    /**
     * A limit of a cluster that has one server and the volume "data".
     *
     * @param first the first value to request; all up to the maximum follow
     */
    record Limit(String name, int first, int maximum, Request request) {}

    private StatedLimits() {}

    static List<Limit> all() {
        return Stream.of(ofVolumes(), ofGroups(), ofClusters()).flatMap(List::stream).toList();
    }

    private static Limit size(String name, int maximum, Request request) {
        return new Limit(name, maximum, maximum, request);
    }

    private static Limit count(String name, int maximum, Request request) {
        return new Limit(name, 1, maximum, request);
    }

    private static List<Limit> ofVolumes() {
        return List.of(
                size("name", 127, (_, n) -> create("v".repeat(n), 512, ONE_MIRROR)),
                size(
                        "TiB of a new volume",
                        64,
                        (_, n) -> create("v" + n, near64TiB(n), ONE_MIRROR)),
                size(
                        "TiB of a grown volume",
                        64,
                        (c, n) -> new Command.GrowVolume(volume(c, n).id(), near64TiB(n))),
                size("mirrors", 8, StatedLimits::mirrors),
                count("snapshots", 250, (_, n) -> snapshots(List.of("data"), n)),
                count("former names", 16, StatedLimits::rename),
                count("clones in a chain", 16, StatedLimits::cloneOfClone),
                count("labels", 64, (_, n) -> label("k" + n, 1)),
                size("label key", 63, (_, n) -> label("k".repeat(n), 1)),
                size("label value", 1024, (_, n) -> label("k", n)),
                size("bytes of all labels", 8192, StatedLimits::labelBytes),
                count(
                        "publications",
                        1000,
                        (_, n) -> new Command.PublishVolume("data", "n" + n, true, true)));
    }

    private static List<Limit> ofGroups() {
        return List.of(
                size("volumes of a snapshot", 100, (c, n) -> snapshots(volumes(c, n), n)),
                size(
                        "volumes of a schedule",
                        100,
                        (c, n) ->
                                new Command.SetSchedule(
                                        volumes(c, n),
                                        ScheduleSettings.ofSnapshots(new Recurrence(HOURLY, 0), 1),
                                        0)),
                size(
                        "volumes of a replication group",
                        100,
                        (c, n) -> replicate(c, volumes(c, n), 1)),
                size("points", 100, (c, n) -> replicate(c, List.of(volume(c, n).name()), n)));
    }

    private static List<Limit> ofClusters() {
        return List.of(
                count(
                        "stores",
                        64,
                        (_, n) ->
                                new Command.SetStore(
                                        new StoreRow(
                                                "s" + n, "/s" + n, "id", "sealed", "", false, 0,
                                                0))),
                count("remotes", 32, (_, n) -> new Command.SetRemote("r" + n, REMOTE)),
                count(
                        "replication groups",
                        2000,
                        (c, n) -> replicate(c, List.of(volume(c, n).name()), 1)),
                count(
                        "selectors",
                        256,
                        (_, n) ->
                                new Command.SetSelector(
                                        Map.of("k", "v" + n),
                                        ScheduleSettings.ofSnapshots(
                                                new Recurrence(HOURLY, 0), 1))),
                count("backup schedules", 20_000, StatedLimits::backupSchedule),
                count("rewrites", 1000, StatedLimits::rewrite),
                count("holds", 10_000, StatedLimits::hold),
                count(
                        "host keys",
                        10_000,
                        (_, n) -> new Command.CreateHostKey("nqn.host-" + n, "", "a2V5")),
                size(
                        "NQN",
                        223,
                        (_, n) ->
                                new Command.CreateHostKey("nqn." + "h".repeat(n - 4), "", "a2V5")),
                count("NVMe servers", 511, StatedLimits::nvmeServer),
                size(
                        "device class",
                        32,
                        (c, n) ->
                                new Command.SetDeviceClass(
                                        c.process(1).server(),
                                        MemoryCluster.deviceId(1),
                                        new DeviceClass("c".repeat(n)),
                                        DeviceClass.Source.OPERATOR)),
                count("machines", 500, (c, n) -> machine(c, n, List.of("db"))),
                size("a host's patterns", 1000, StatedLimits::patterns));
    }

    /** One step beyond the maximum is a sector, and not a TiB. */
    private static long near64TiB(int n) {
        return (64L << 40) + (n - 64) * 512L;
    }

    private static Command create(String name, long bytes, VolumePolicy policy) {
        return new Command.CreateVolume(UUID.randomUUID(), name, bytes, 0, policy);
    }

    private static VolumeRow volume(MemoryCluster cluster, int n) {
        return cluster.create("v" + n, 1).volume();
    }

    private static List<String> volumes(MemoryCluster cluster, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> volume(cluster, count * count + i).name())
                .toList();
    }

    private static Command mirrors(MemoryCluster cluster, int n) {
        IntStream.rangeClosed(2, n).forEach(cluster::addServer);
        return create("v" + n, 512, new VolumePolicy(n, 1));
    }

    private static Command snapshots(List<String> volumes, int n) {
        return new Command.PlanSnapshots(
                UUID.randomUUID(),
                volumes.stream().map(name -> new Command.WantedSnapshot(name, "s" + n)).toList(),
                0,
                true);
    }

    private static Command rename(MemoryCluster cluster, int n) {
        if (n == 1) {
            cluster.accept(
                    new Command.AcquireLease(volume(cluster, 1).id(), cluster.process(1), false));
        }
        return new Command.RenameVolume("v" + n, "v" + (n + 1), false);
    }

    private static Command cloneOfClone(MemoryCluster cluster, int n) {
        String parent = n == 1 ? "data" : "v" + (n - 1);
        cluster.takeSnapshot(parent, "s");
        return new Command.CloneSnapshot(
                UUID.randomUUID(), parent, "s", "v" + n, 0, ONE_MIRROR, Map.of(), Map.of());
    }

    private static Command label(String key, int valueBytes) {
        return new Command.SetLabels("data", Map.of(key, "v".repeat(valueBytes)), Set.of());
    }

    private static Command labelBytes(MemoryCluster cluster, int n) {
        IntStream.range(0, 8).forEach(i -> cluster.accept(label(Integer.toString(i), 999)));
        return label("k", n - 8 * 1000 - 1);
    }

    private static Command replicate(MemoryCluster cluster, List<String> volumes, int keep) {
        cluster.accept(new Command.SetRemote("dr", REMOTE));
        return new Command.CreateReplication(
                volumes.getFirst(),
                UUID.randomUUID(),
                "dr",
                volumes,
                new ReplicationSettings(HOURLY, keep),
                false);
    }

    /** Each volume gets ten schedules, to different stores. */
    private static Command backupSchedule(MemoryCluster cluster, int n) {
        int number = (n - 1) / 10;
        String volume = n % 10 == 1 ? volume(cluster, number).name() : "v" + number;
        return new Command.SetSchedule(
                List.of(volume),
                ScheduleSettings.ofBackups(
                        new Recurrence(HOURLY, 0),
                        new BackupTask("/s" + n % 10, "", BackupTask.Keep.ALL),
                        Optional.empty()),
                0);
    }

    private static Command rewrite(MemoryCluster cluster, int n) {
        UUID id = new UUID(0, n);
        var image = new RewriteSource(RewriteSource.Kind.IMPORT, "/image", "1", 512, "", "", false);
        RewriteRow row =
                RewriteRow.of(
                        volume(cluster, n).id(),
                        id,
                        image,
                        "before",
                        RewriteProgress.Undo.SNAPSHOT,
                        id,
                        "a test");
        return new Command.StartRewrite(row, 0, false);
    }

    private static Command hold(MemoryCluster cluster, int n) {
        if (n == 1) {
            cluster.takeSnapshot("data", "s");
        }
        return new Command.HoldSnapshot(
                new HoldRow(new UUID(0, n), cluster.snapshots().getFirst().key(), "a test", 0),
                false);
    }

    private static Command nvmeServer(MemoryCluster cluster, int n) {
        cluster.addServer(n + 1);
        return new Command.AdvertiseNvme(
                cluster.process(n + 1), Optional.of(new HostPort("127.0.0.1", 4420 + n)));
    }

    private static Command patterns(MemoryCluster cluster, int n) {
        List<String> patterns = new ArrayList<>(Collections.nCopies(9, "p".repeat(99)));
        patterns.add("p".repeat(n - 900));
        return machine(cluster, n, patterns);
    }

    private static Command machine(MemoryCluster cluster, int n, List<String> patterns) {
        String hash = "%04x".formatted(n).repeat(16);
        cluster.accept(
                new Command.RestoreMachines(
                        new MachineList(1, "c".repeat(64), 120_000, List.of())));
        Machine host =
                new Machine(
                        "h" + n,
                        Machine.Role.HOST,
                        hash,
                        Optional.empty(),
                        Optional.empty(),
                        patterns);
        cluster.accept(
                new Command.CreateJoinToken(
                        hash, Machine.Role.HOST, patterns, Duration.ofHours(1)));
        return new Command.EnrolMachine(hash, host, Optional.empty());
    }
}
