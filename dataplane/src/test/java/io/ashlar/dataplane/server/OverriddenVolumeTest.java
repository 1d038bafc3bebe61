package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumePolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks P6 with real servers: the last in-sync mirror is lost, and an operator promotes a stale
 * one.
 */
@Timeout(180)
@Tag("long")
class OverriddenVolumeTest {

    private static final long POLL = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long TIMEOUT = TimeUnit.SECONDS.toNanos(60);

    @TempDir private static Path directory;

    @Test
    void goesOnWithTheOlderMirrorAndBringsTheLostOneToIt() throws Exception {
        byte[] old = TestValues.random(1, 1 << 20);
        byte[] recent = TestValues.random(2, 1 << 20);
        try (TestCluster cluster = new TestCluster(directory);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.createVolume("v", 8 << 20, 0, new VolumePolicy(3, 2).withMinCopies(1));
            try (NbdClient client = cluster.connect("server-1", "v")) {
                client.write(0, old);
                client.flush();
                cluster.stop("server-2");
                cluster.stop("server-3");
                client.write(0, recent);
                client.flush();
            }
            Await.until("one in sync", 60, () -> cluster.inSync("v") == 1);
            cluster.stop("server-1");

            cluster.start("server-2");
            Future<byte[]> waiting =
                    threads.submit(() -> {
                        try (NbdClient client = connectAtLast(cluster)) {
                            assertThrows(IOException.class, client::flush, "nobody was told");
                            client.flush();
                            return client.read(0, old.length);
                        }
                    });
            Await.until(
                    "its server waits for the lost one",
                    60,
                    () -> cluster.holder("v").equals(Optional.of("server-2")));
            Await.until(
                    "the operator is heard", 60, () -> override(cluster) instanceof Answer.Done);
            assertArrayEquals(old, waiting.get(60, TimeUnit.SECONDS));

            cluster.start("server-1");
            cluster.start("server-3");
            Await.until("three in sync", 60, () -> cluster.inSync("v") == 3);
            cluster.stop("server-2");
            assertArrayEquals(old, cluster.read("server-1", "v", old.length));
        }
    }

    /** Clients may be refused while no server can serve the volume. */
    private static NbdClient connectAtLast(TestCluster cluster) throws IOException {
        long began = System.nanoTime();
        while (true) {
            try {
                return cluster.connect("server-2", "v");
            } catch (IOException e) {
                if (System.nanoTime() - began > TIMEOUT) {
                    throw e;
                }
                LockSupport.parkNanos(POLL);
            }
        }
    }

    private static Answer override(TestCluster cluster) {
        ExtentRow row = cluster.view("v").extents().getFirst();
        MirrorId chosen = cluster.location("v", "server-2").mirror();
        return cluster.client()
                .submit(
                        new Command.OverrideInSync(
                                row.id(),
                                row.setVersion(),
                                chosen,
                                "ann",
                                "burnt",
                                0,
                                Command.OverrideInSync.Loss.FLUSHED_WRITES));
    }
}
