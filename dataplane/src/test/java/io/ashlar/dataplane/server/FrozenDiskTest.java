package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.LoopDisk;
import java.io.Closeable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A real file system hangs under a coordinator whose one event loop has been writing to it. */
@Timeout(180)
final class FrozenDiskTest {
    private static final String AT = "server-1";
    private static final int BLOCKS = 2048;

    @Test
    void onlyItsMirrorLeavesAndComesBack(@TempDir Path directory) throws Exception {
        try (LoopDisk disk =
                        new LoopDisk(
                                directory.resolve("image"),
                                "ext4",
                                2L << 30,
                                directory.resolve(AT));
                TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("db", BLOCKS * Blocks.SIZE);
            try (NbdClient client = cluster.connect(AT, "db")) {
                byte[] block = new byte[Blocks.SIZE];
                for (long i = 0; i < BLOCKS; i++) {
                    client.write(i * Blocks.SIZE, block);
                }
                Await.until("three in sync", 60, () -> cluster.inSync("db") == 3);
                long epoch = cluster.epoch("db");
                Arrays.fill(block, (byte) 7);

                try (Closeable _ = disk.freeze()) {
                    assertTimeoutPreemptively(
                            Duration.ofSeconds(60),
                            () -> {
                                client.write(0, block);
                                client.flush();
                                assertArrayEquals(block, client.read(0, Blocks.SIZE));
                            });
                    assertEquals(2, cluster.inSync("db"));
                }

                Await.until("three in sync again", 60, () -> cluster.inSync("db") == 3);
                assertArrayEquals(block, client.read(0, Blocks.SIZE));
                assertEquals(epoch, cluster.epoch("db"));
            }
        }
    }
}
