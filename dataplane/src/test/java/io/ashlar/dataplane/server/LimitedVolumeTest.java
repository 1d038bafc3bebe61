package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that clients at the coordinator and at other servers share their volume's rate limit. */
@Timeout(120)
@Tag("long")
class LimitedVolumeTest {

    private static final int IOPS = 100;
    private static final int WRITES = 150;

    @TempDir private Path directory;

    private static Callable<Void> writes(NbdClient client, int at) {
        return () -> {
            for (int i = 0; i < WRITES; i++) {
                client.write(at, NbdClient.nonZero(4096));
            }
            return null;
        };
    }

    private static double secondsFor(ExecutorService threads, NbdClient holder, NbdClient elsewhere)
            throws Exception {
        long begun = System.nanoTime();
        Future<Void> one = threads.submit(writes(holder, 0));
        Future<Void> other = threads.submit(writes(elsewhere, 4096));
        one.get();
        other.get();
        return (System.nanoTime() - begun) / 1e9;
    }

    @Test
    void allClientsTogetherGetNoMoreThanTheLimit() throws Exception {
        try (TestCluster cluster = new TestCluster(directory);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.createVolume("v", 8 << 20);
            try (NbdClient holder = cluster.connect("server-1", "v");
                    NbdClient elsewhere = cluster.connect("server-2", "v")) {
                holder.write(0, NbdClient.nonZero(4096));
                VolumeRow before = cluster.row("v");
                VolumePolicy limited =
                        new VolumePolicy(
                                before.policy().mirrors(),
                                1,
                                new VolumeLimits(IOPS, 0, Duration.ZERO));
                cluster.submit(
                        new Command.ConfigureVolume(before.id(), before.policy(), limited),
                        Answer.Volume.class);
                while (cluster.row("v").outgrown()) {
                    holder.write(0, NbdClient.nonZero(4096));
                    elsewhere.write(0, NbdClient.nonZero(4096));
                }
                double due = 2.0 * WRITES / IOPS;
                double took = secondsFor(threads, holder, elsewhere);
                // A tenth of a second's worth is free at the start.
                assertTrue(took > 0.95 * due - 0.1, took + " s for what may take " + due);
            }
        }
    }
}
