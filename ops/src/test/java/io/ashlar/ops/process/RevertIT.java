package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.StorageException;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.volume.VolumeReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Reverts a volume to a snapshot, and then undoes the revert. */
@ExtendWith(OnSharedCluster.class)
@Tag("long")
class RevertIT {

    private static final int SIZE = 8 << 20;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private static byte[] content(LocalCluster cluster, String name) {
        try (BulkClient client = cluster.attach("server-1", name)) {
            return client.read(0, (int) client.bytes());
        }
    }

    @Test
    void whatChangedIsWrittenBackAndNothingIsLost(LocalCluster cluster) {
        cluster.createVolume("data", "8MiB");
        byte[] monday = new byte[SIZE];
        new Random(3).nextBytes(monday);
        Arrays.fill(monday, 5 << 20, 6 << 20, (byte) 0);
        byte[] tuesday;
        try (BulkClient client = cluster.attach("server-1", "data")) {
            client.write(0, monday, 0, SIZE);
            cluster.ashlar("snapshot", "create", "data@monday");
            client.write(8192, new byte[12288], 0, 12288);
            client.write(5 << 20, monday, 0, 4096);
            client.flush();
            tuesday = client.read(0, SIZE);
            String refused = cluster.ashlarFails("snapshot", "revert", "data@monday", "--yes");
            assertTrue(refused.contains("detach its clients"), refused);
        }
        JsonNode reverted =
                cluster.ashlarJson("snapshot", "revert", "data@monday", "--yes", "-o", "json");
        assertEquals(12288 + 4096, reverted.get("bytes").asLong());
        assertArrayEquals(monday, content(cluster, "data"));

        cluster.ashlar("volume", "grow", "data", "--size", "12MiB");
        cluster.ashlar("snapshot", "revert", reverted.get("before").asString(), "--yes", "--force");
        assertArrayEquals(Arrays.copyOf(tuesday, 12 << 20), content(cluster, "data"));
    }

    /** An override loses writes, as a power cut of all mirrors does (P5). */
    @Test
    @Tag("full")
    void revertAndOverwriteWorkAfterALossAndClientsAreStillTold(
            LocalCluster cluster, @TempDir Path store) {
        cluster.createVolume("data", "8MiB");
        byte[] monday = new byte[SIZE];
        Arrays.fill(monday, 0, 8192, (byte) 1);
        try (BulkClient client = cluster.attach("server-1", "data")) {
            client.write(0, monday, 0, 8192);
            cluster.ashlar("snapshot", "create", "data@monday");
            cluster.ashlar("backup", "create", "data@monday", "--store", store.toString());
            client.write(1 << 20, monday, 0, 4096);
            client.zero(0, 4096);
            client.flush();
            cluster.awaitInSync("data", LIMIT);
            cluster.kill("server-3");
            client.write(2 << 20, monday, 0, 4096);
        }
        cluster.kill("server-1");
        cluster.kill("server-2");
        cluster.restart("server-3");
        VolumeReport lost =
                cluster.await(
                        "one server is alive",
                        "data",
                        LIMIT,
                        volume ->
                                volume.mirrors().stream()
                                        .allMatch(mirror ->
                                                mirror.serverState().equalsIgnoreCase("alive")
                                                        == mirror.server().equals("server-3")));
        long survivor =
                lost.mirrors().stream()
                        .filter(mirror -> mirror.server().equals("server-3"))
                        .findFirst()
                        .orElseThrow()
                        .id();
        cluster.ashlar(
                "volume",
                "override",
                "data",
                "--mirror",
                Long.toString(survivor),
                "--reason",
                "test",
                "--accept-loss");
        cluster.ashlar("volume", "set", "data", "--min-copies", "1");

        cluster.ashlar("snapshot", "revert", "data@monday", "--yes", "--force");
        try (BulkClient client = cluster.attach("server-3", "data")) {
            assertArrayEquals(monday, client.read(0, SIZE));
            client.zero(0, 4096);
        }
        cluster.ashlar("backup", "restore", "data", "--overwrite", "--store", store.toString());

        try (BulkClient client = cluster.attach("server-3", "data")) {
            assertArrayEquals(monday, client.read(0, SIZE));
            StorageException told = assertThrows(StorageException.class, client::flush);
            assertTrue(
                    String.valueOf(told.getMessage()).contains("writes were lost"),
                    told.toString());
        }
    }
}
