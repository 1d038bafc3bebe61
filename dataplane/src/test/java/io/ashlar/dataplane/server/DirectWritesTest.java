package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks through the metrics of a mirror's server that the direct write switch takes effect. */
@Tag("long")
final class DirectWritesTest {

    private static final int MIB = 1 << 20;
    private static final int SIZE = 8 * MIB;

    @TempDir private Path directory;

    @Test
    void largeWritesUseDirectIoWhenEnabled() throws Exception {
        String type = Files.getFileStore(directory).type();
        assumeTrue(Set.of("ext4", "xfs", "btrfs").contains(type), "no direct writes on " + type);

        assertTrue(directBytesOfLargeWrites(true) > 0);
    }

    @Test
    void noWriteUsesDirectIoWhenDisabled() throws Exception {
        assertEquals(0, directBytesOfLargeWrites(false));
    }

    private long directBytesOfLargeWrites(boolean enabled) throws Exception {
        try (TestCluster cluster =
                        new TestCluster(directory, server -> server.directWrites = enabled);
                Metrics metrics = cluster.metrics("server-3")) {
            metrics.export();
            cluster.createVolume("db", SIZE);
            byte[] data = TestValues.random(1, MIB);
            try (NbdClient client = cluster.connect("server-1", "db")) {
                for (int at = 0; at < SIZE; at += MIB) {
                    client.write(at, data);
                }
                Await.until(
                        "the mirror has the data",
                        120,
                        () -> TestCluster.deviceMetric("liveBytes") == SIZE);
            }
            return TestCluster.deviceMetric("logDirectBytes");
        }
    }
}
