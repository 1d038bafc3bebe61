package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.ops.attach.BulkConnection;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.attach.NewClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks who is told of lost writes after all servers have lost power (P5). */
@Tag("long")
class PowerCutIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final List<String> SERVERS = List.of("server-1", "server-2");
    private static final List<String> BUSY = List.of("guest", "shared:1", "resumed");

    @TempDir Path scratch;

    @Test
    void onlyAClientThatCanHaveLostWritesGetsAnError() throws IOException {
        try (LocalCluster cluster =
                LocalCluster.startPlain("power-cut", "--servers", "2", "--peers", "1")) {
            HostPort server = cluster.nbd("server-1");
            prepare(cluster, server);
            cutPower(cluster);

            assertFalse(flushFails(BulkConnection.attach(NbdConnector.PLAIN, server, "idle")));
            assertFalse(flushFails(NewClient.attach(server, "resumed")));
            assertTrue(flushFails(BulkConnection.attach(NbdConnector.PLAIN, server, "resumed")));

            assertEquals("", hook(server, "prepare", "shared:1", ""));
            assertFalse(flushFails(BulkConnection.attach(NbdConnector.PLAIN, server, "shared:1")));
            assertTrue(flushFails(BulkConnection.attach(NbdConnector.PLAIN, server, "shared:2")));
            assertTrue(hook(server, "prepare", "missing", "").contains("disk 'missing'"));
            declaresOnlyANewGuest(server);

            assertEquals(
                    List.of("guest", "resumed", "shared"),
                    cluster.events().stream()
                            .filter(row -> row.kind() == NewsKind.WRITES_LOST)
                            .map(NewsRow::volume)
                            .distinct()
                            .sorted()
                            .toList());
        }
    }

    private void declaresOnlyANewGuest(HostPort server) throws IOException {
        hook(server, "prepare", "guest", "<shareable/>");
        for (String operation : List.of("migrate", "prepare", "restore", "prepare", "start")) {
            hook(server, operation, "guest", "");
        }
        // It keeps the coordinator running, which has not seen the hook's change.
        BulkConnection earlier = BulkConnection.attach(NbdConnector.PLAIN, server, "guest");
        assertEquals("", hook(server, "prepare", "guest", ""));
        assertFalse(flushFails(BulkConnection.attach(NbdConnector.PLAIN, server, "guest")));
        assertTrue(flushFails(earlier));
    }

    private static void prepare(LocalCluster cluster, HostPort server) {
        for (String name : List.of("idle", "resumed", "guest", "shared")) {
            cluster.createVolume(name, "8MiB", "--extent-size", "4MiB", "--mirrors", "2");
        }
        cluster.ashlar("volume", "publish", "shared", "--node", "a", "--shared");
        cluster.ashlar("volume", "publish", "shared", "--node", "b", "--shared");
        for (String name : List.of("idle", "resumed")) {
            try (BulkConnection client = BulkConnection.attach(NbdConnector.PLAIN, server, name)) {
                client.write(0, new byte[] {1});
                client.flush();
            }
            cluster.await("its lease ends", name, LIMIT, volume -> volume.coordinator().isEmpty());
        }
        for (String export : BUSY) {
            try (BulkConnection client =
                    BulkConnection.attach(NbdConnector.PLAIN, server, export)) {
                client.write(0, new byte[] {2});
                client.write(0, new byte[] {3});
            }
        }
    }

    /** A server treats a replaced log file like a reboot. */
    private static void cutPower(LocalCluster cluster) throws IOException {
        SERVERS.forEach(cluster::pause);
        for (String server : SERVERS) {
            cluster.kill(server);
            Path log = cluster.device(server).resolve("log");
            Files.move(
                    Files.copy(log, log.resolveSibling("copy")),
                    log,
                    StandardCopyOption.REPLACE_EXISTING);
        }
        SERVERS.forEach(cluster::restart);
    }

    /** Also closes the client. Its second flush must succeed. */
    private static boolean flushFails(BulkConnection client) {
        try (client) {
            try {
                client.flush();
                return false;
            } catch (StorageException _) {
                client.flush();
                return true;
            }
        }
    }

    /** Runs libvirt's hook, and returns its warnings. */
    private String hook(HostPort server, String operation, String export, String setting)
            throws IOException {
        String xml =
                "<domain><devices><disk type='network'><source protocol='nbd' name='%s'><host name='%s' port='%s'/></source>%s</disk></devices></domain>"
                        .formatted(export, server.host(), server.port(), setting);
        Files.writeString(scratch.resolve("xml"), xml);
        return Program.run(
                LIMIT,
                "sh",
                "-c",
                "ASHLAR_HOOK_STATE=$0/state libvirt/ashlar-hook vm $1 begin - <$0/xml 2>&1",
                scratch.toString(),
                operation);
    }
}
