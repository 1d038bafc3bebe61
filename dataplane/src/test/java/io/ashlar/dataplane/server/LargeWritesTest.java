package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.dataplane.TestValues;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks on which servers a large write passes through the page cache, with real devices. */
@Timeout(120)
class LargeWritesTest {
    private static final int MIB = 1 << 20;

    @TempDir private Path directory;

    @Test
    void onlyTheMirrorThatIsReadCachesItAndAllHaveIt() throws Exception {
        assumeTrue(
                Set.of("ext4", "xfs").contains(Files.getFileStore(directory).type()),
                "a file system with direct I/O");
        byte[] data = TestValues.random(1, MIB);
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("v", 8 * MIB);
            try (NbdClient client = cluster.connect("server-1", "v")) {
                client.write(0, data);
                assertTrue(isCached(cluster.device("server-1")));
                assertFalse(isCached(cluster.device("server-2")));
                assertFalse(isCached(cluster.device("server-3")));
            }
            cluster.stop("server-1");
            assertArrayEquals(data, cluster.read("server-2", "v", MIB));
        }
    }

    /** Of the middle of the log's first record. */
    private static boolean isCached(Path device) throws IOException {
        try (FileChannel log = FileChannel.open(device.resolve("log"));
                Arena arena = Arena.ofConfined()) {
            return log.map(FileChannel.MapMode.READ_ONLY, MIB / 4, MIB / 2, arena).isLoaded();
        }
    }
}
