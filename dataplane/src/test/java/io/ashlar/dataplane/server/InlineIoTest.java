package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.dataplane.TestValues;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the inline I/O switch takes effect: only a loop with a guard lends its thread. */
@Timeout(120)
@Tag("long")
final class InlineIoTest {

    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({"true, 3", "false, 0"})
    void serversHaveGuardedLoopsOnlyWhenEnabled(boolean enabled, int expected) throws Exception {
        Set<Thread> before = guards();
        try (TestCluster cluster =
                new TestCluster(directory, server -> server.inlineIo = enabled)) {
            cluster.createVolume("db", 1 << 20);
            byte[] data = TestValues.random(1, 4096);
            try (NbdClient client = cluster.connect("server-1", "db")) {
                client.write(0, data);
                assertArrayEquals(data, client.read(0, data.length));
            }
            Set<Thread> started = guards();
            started.removeAll(before);
            assertEquals(expected, started.size(), started::toString);
        }
    }

    private static Set<Thread> guards() {
        Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
        threads.removeIf(thread -> !thread.getName().matches("loop-.*-guard"));
        return threads;
    }
}
