package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.volume.VolumeReport;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Fills a cluster with a compressed volume, replaces a mirror, and overwrites the volume with
 * random bytes.
 */
@Tag("long")
@Tag("full")
class CompressionIT {
    private static final int MIB = 1 << 20;
    private static final int DEVICE_MIB = 160;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private static byte[] data(int index, boolean compressible) {
        byte[] bytes = new byte[MIB];
        new Random(index).nextBytes(bytes);
        for (int i = 0; compressible && i < MIB; i++) {
            bytes[i] &= 7;
        }
        return bytes;
    }

    private static JsonNode df(LocalCluster cluster) {
        return cluster.ashlarJson("df", "--json");
    }

    /**
     * Waits until this much data is compressed, and returns the fill of the volume's two devices.
     */
    private static double awaitCompressed(LocalCluster cluster, int mebibytes) {
        cluster.await(
                "compression",
                "db",
                LIMIT,
                _ ->
                        df(cluster).at("/volumes/0/savedBytes").asLong()
                                >= 2L * mebibytes * MIB * 9 / 16);
        JsonNode space = df(cluster);
        return (space.at("/volumes/0/usedBytes").asDouble()
                        - space.at("/volumes/0/savedBytes").asDouble())
                / 2
                / (space.at("/classes/0/usableBytes").asDouble() / 3);
    }

    private static int write(BulkClient client, int first, int end, boolean compressible) {
        for (int i = first; i < end; i++) {
            try {
                client.write((long) i * MIB, data(i, compressible), 0, MIB);
            } catch (StorageException e) {
                assertEquals(ErrorCode.NO_SPACE, e.code());
                return i;
            }
        }
        return end;
    }

    @Test
    void aFullClusterRepairsItselfAndSurvivesDataThatDoesNotCompress() {
        try (LocalCluster cluster =
                LocalCluster.start(
                        "compression",
                        "--servers=3",
                        "--peers=1",
                        "--device-bytes=" + DEVICE_MIB * MIB)) {
            cluster.ashlar("settings", "--balancer", "off");
            cluster.createVolume("db", "1GiB", "--mirrors", "2");
            List<VolumeReport.Mirror> mirrors = cluster.volume("db").mirrors();
            try (BulkClient client = cluster.attach(mirrors.getFirst().server(), "db")) {
                assertEquals(2, write(client, 0, 2, true));
                cluster.ashlar("volume", "set", "db", "--compression", "zstd");
                double fillPerMib = awaitCompressed(cluster, 2) / 2;
                // A repair must leave a tenth of its device to clients.
                int repairable = (int) (0.87 / fillPerMib);
                assertTrue(repairable > DEVICE_MIB);
                assertEquals(repairable, write(client, 2, repairable, true));
                awaitCompressed(cluster, repairable);
                String lost = mirrors.getLast().server();
                cluster.kill(lost);
                cluster.ashlar("server", "drain", lost, "--force");
                client.flush();
                cluster.await(
                        "a new mirror",
                        "db",
                        LIMIT,
                        volume ->
                                volume.mirrors().stream()
                                                .filter(mirror ->
                                                        mirror.inSync()
                                                                && !mirror.server().equals(lost))
                                                .count()
                                        == 2);

                int full = (int) (0.91 / fillPerMib);
                assertEquals(full, write(client, repairable, full, true));
                int overwritten = write(client, 0, full, false);
                assertTrue(overwritten > 0 && overwritten < full, overwritten + " MiB");
                for (int i = 0; i < full; i++) {
                    assertArrayEquals(data(i, i >= overwritten), client.read((long) i * MIB, MIB));
                }
                client.zero(0, (long) full * MIB);
                cluster.await("free space", "db", LIMIT, _ -> write(client, 0, 50, false) == 50);
            }
        }
    }
}
