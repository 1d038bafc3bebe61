package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.NewsKind;
import io.ashlar.ops.volume.VolumeReport;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Reboots every server in maintenance mode under a verifying load. Each stays down for longer than
 * {@code --repair-after}, and another server has space for its mirrors. The short form reboots two
 * of the four servers.
 */
@Tag("long")
@Tag("full")
class RollingRebootIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final List<String> SERVERS =
            List.of("server-1", "server-2", "server-3", "server-4");
    private static final int WRITES = 200;
    private static final int DATA_BYTES = 64 << 20;

    /** The load overwrites only this many blocks, so a resync is much smaller than a full copy. */
    private static final int HOT_BLOCKS = 256;

    @Test
    void noClientSeesAnErrorAndNoMirrorIsCopiedInFull() {
        Writer.require();
        Program.require("qemu-io", "qemu-utils");
        try (LocalCluster cluster =
                LocalCluster.start("rolling-reboot", "--servers=4", "--metrics")) {
            cluster.ashlar("settings", "--repair-after", "1");
            cluster.createVolume("db", DATA_BYTES + "");
            Clients.qemuIo(
                    LIMIT, cluster.uri("server-1", "db"), "write -P 120 0 " + DATA_BYTES, "flush");
            List<Long> mirrors = mirrorIds(cluster);
            // One of the four servers has no mirror.
            List<String> holders =
                    cluster.volume("db").mirrors().stream()
                            .map(VolumeReport.Mirror::server)
                            .toList();
            long copied = 0;
            List<String> arguments =
                    new ArrayList<>(List.of(Writer.paced(), "--blocks", HOT_BLOCKS + ""));
            SERVERS.forEach(server -> arguments.add(cluster.uri(server, "db")));
            try (Writer writer = Writer.start(arguments.toArray(String[]::new))) {
                writer.awaitMore(WRITES, LIMIT);
                for (String server : SERVERS) {
                    cluster.ashlar("server", "maintenance", "enter", server);
                    assertNotEquals(Optional.of(server), cluster.volume("db").coordinator());
                    copied += copiedBytes(cluster, server);
                    cluster.kill(server);
                    awaitRepairAfter(cluster, server);
                    writer.awaitMore(WRITES, LIMIT);
                    cluster.restart(server);
                    cluster.ashlar("server", "maintenance", "exit", server);
                    assertEquals(
                            holders.contains(server),
                            cluster.volume("db").mirrors().stream()
                                    .anyMatch(mirror ->
                                            mirror.server().equals(server) && mirror.inSync()),
                            server + " has an in-sync mirror");
                    cluster.awaitInSync("db", LIMIT);
                    assertEquals(mirrors, mirrorIds(cluster));
                }
                // The writer fails on any I/O error. It only reconnects when its server stops.
                JsonNode summary = writer.finish();
                assertEquals(0, summary.get("lost").size());

                copied += SERVERS.stream().mapToLong(server -> copiedBytes(cluster, server)).sum();
                System.out.println(
                        "rolling reboot: " + copied + " bytes copied, client " + summary);
            }
            assertTrue(copied > 0 && copied < DATA_BYTES / 4, copied + " bytes were copied");
        }
    }

    private static List<Long> mirrorIds(LocalCluster cluster) {
        return cluster.volume("db").mirrors().stream().map(VolumeReport.Mirror::id).toList();
    }

    /** Waits until the leader has seen the server down for twice {@code --repair-after}. */
    private static void awaitRepairAfter(LocalCluster cluster, String server) {
        Await.until(
                server + " has been down for 2 s",
                LIMIT,
                cluster::events,
                events ->
                        events.stream()
                                .anyMatch(event ->
                                        event.kind() == NewsKind.SERVER_GONE
                                                && event.server().equals(server)
                                                && System.currentTimeMillis() - event.atMillis()
                                                        > 2_000));
    }

    /** Returns the bytes that the server's running process has copied to other mirrors. */
    private static long copiedBytes(LocalCluster cluster, String server) {
        String address = cluster.env().get("metrics").get(server).asString();
        try (InputStream page = URI.create("http://" + address + "/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("ashlar_resync_copied_bytes_total"))
                    .mapToLong(line ->
                            (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
