package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.LoopDisk;
import io.ashlar.dataplane.TestValues;
import java.io.Closeable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Freezes a real file system under a coordinator whose only event loop has been writing to it. */
@Timeout(180)
@Tag("long")
final class FrozenDiskTest {
    private static final String AT = "server-1";
    private static final int VOLUME_BYTES = 8 << 20;
    private static final int WRITES = 2048;

    /** The longer writes are sequential, and use direct I/O. */
    @ParameterizedTest
    @ValueSource(ints = {Blocks.SIZE, 128 << 10})
    void onlyItsMirrorLeavesAndComesBack(int bytes, @TempDir Path directory) throws Exception {
        try (LoopDisk disk =
                        new LoopDisk(
                                directory.resolve("image"),
                                "ext4",
                                2L << 30,
                                directory.resolve(AT));
                TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("db", VOLUME_BYTES);
            try (NbdClient client = cluster.connect(AT, "db")) {
                byte[] block = TestValues.filled(1, bytes);
                for (long i = 0; i < WRITES; i++) {
                    client.write(i * bytes % VOLUME_BYTES, block);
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
                                assertArrayEquals(block, client.read(0, bytes));
                            });
                    assertEquals(2, cluster.inSync("db"));
                }

                Await.until("three in sync again", 60, () -> cluster.inSync("db") == 3);
                assertArrayEquals(block, client.read(0, bytes));
                assertEquals(epoch, cluster.epoch("db"));
            }
        }
    }
}
