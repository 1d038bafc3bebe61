package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Stops a real server under a volume that requires all three copies. */
@Timeout(180)
@Tag("long")
final class MinimumCopiesTest {

    private static final int BLOCK = 4096;
    private static final int LARGEST = AttachedVolume.MAX_REQUEST_BYTES;

    @TempDir private Path directory;

    private static byte[] block(int value) {
        return TestValues.filled(value, BLOCK);
    }

    private static void require(TestCluster cluster, int copies) {
        VolumeRow row = cluster.row("db");
        cluster.submit(
                new Command.ConfigureVolume(
                        row.id(), row.policy(), row.policy().withMinCopies(copies)),
                Answer.Volume.class);
    }

    private static boolean writesWait(TestCluster cluster) {
        return ((Answer.Status) cluster.client().ask(new Query.ShowStatus()))
                .problems().stream().anyMatch(problem -> problem.is(ProblemKind.WRITES_WAIT));
    }

    private static Future<Boolean> write(
            ExecutorService threads, NbdClient client, int at, int value) {
        return threads.submit(() -> {
            client.write(at, block(value));
            client.flush();
            return true;
        });
    }

    /** Writes so much that no other request of that size fits into the server's budget. */
    private static Future<Boolean> fill(ExecutorService threads, NbdClient client) {
        return threads.submit(() -> {
            client.write(LARGEST, new byte[LARGEST]);
            return true;
        });
    }

    private static long buffered(TestCluster cluster) {
        return cluster.metrics("server-1").registry().counter("nbd.payload.bytes").getCount();
    }

    /** P6. */
    @Test
    void byDefaultTheLastMirrorServesReadsAndWritesWaitForASecondCopy() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("db", 8 << 20);
            try (NbdClient client = cluster.connect("server-1", "db")) {
                client.write(0, block(1));
            }
            cluster.stop("server-1");
            cluster.stop("server-3");
            try (NbdClient client = cluster.connect("server-2", "db")) {
                Future<Boolean> waiting = write(threads, client, BLOCK, 2);
                Await.until("the status says that writes wait", 60, () -> writesWait(cluster));
                assertArrayEquals(block(1), cluster.read("server-2", "db", BLOCK));
                assertFalse(waiting.isDone());

                cluster.start("server-3");
                assertTrue(waiting.get());
                assertEquals(2, cluster.inSync("db"));

                cluster.stop("server-3");
                Future<Boolean> late = write(threads, client, BLOCK, 3);
                Await.until("writes wait again", 60, () -> writesWait(cluster));
                assertFalse(late.isDone());
                require(cluster, 1);
                assertTrue(late.get());
            }
        }
    }

    @Test
    void afterMirrorsWereAddedWritesNeedTwoCopiesOnlyOnceTheSecondExists() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                TestCluster cluster = new TestCluster(directory)) {
            String first =
                    cluster.createVolume("db", 8 << 20, 0, new VolumePolicy(1, 1))
                            .locations()
                            .values()
                            .iterator()
                            .next()
                            .server()
                            .name();
            List<String> others =
                    cluster.names().stream().filter(name -> !name.equals(first)).toList();
            try (NbdClient client = cluster.connect(first, "db")) {
                client.write(0, block(1));
                others.forEach(cluster::stop);
                cluster.accepted(new Command.ChangeSettings("db", Map.of("mirrors", "3")));
                cluster.await(
                        "the coordinator has the policy", "db", view -> !view.volume().outgrown());
                assertEquals(1, cluster.row("db").policy().minCopies());
                assertTrue(write(threads, client, BLOCK, 2).get());

                others.forEach(cluster::start);
                cluster.await(
                        "the default is in force",
                        "db",
                        view ->
                                view.volume().policy().minCopies() == 2
                                        && !view.volume().outgrown());
                assertTrue(write(threads, client, BLOCK, 3).get());
            }
        }
    }

    @Test
    void writesWaitUntilTheMirrorReturnsOrTheMinimumIsLowered() throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("db", 2L * LARGEST);
            cluster.createVolume("other", LARGEST);
            require(cluster, 3);
            try (NbdClient local = cluster.connect("server-1", "db");
                    NbdClient forwarded = cluster.connect("server-2", "db");
                    NbdClient large = cluster.connect("server-1", "db");
                    NbdClient other = cluster.connect("server-1", "other");
                    NbdClient reader = cluster.connect("server-2", "db")) {
                local.write(2 * BLOCK, block(1));

                cluster.stop("server-3");
                List<Future<Boolean>> writes =
                        List.of(
                                write(threads, local, 0, 2),
                                write(threads, forwarded, BLOCK, 3),
                                fill(threads, large));
                Await.until("the mirror is removed", 60, () -> cluster.inSync("db") == 2);
                Await.until("the status says that writes wait", 60, () -> writesWait(cluster));
                for (int i = 0; i < 100; i++) {
                    assertArrayEquals(
                            block(1),
                            Arrays.copyOfRange(reader.read(0, 3 * BLOCK), 2 * BLOCK, 3 * BLOCK));
                }
                Await.until("the large write is buffered", 60, () -> buffered(cluster) >= LARGEST);
                assertArrayEquals(new byte[LARGEST], other.read(0, LARGEST));
                assertTrue(writes.stream().noneMatch(Future::isDone));

                cluster.start("server-3");
                for (Future<Boolean> write : writes) {
                    assertTrue(write.get());
                }
                assertEquals(3, cluster.inSync("db"));
                assertFalse(writesWait(cluster));
                assertArrayEquals(block(2), reader.read(0, BLOCK));
                assertArrayEquals(block(3), reader.read(BLOCK, BLOCK));

                cluster.stop("server-3");
                Future<Boolean> late = write(threads, forwarded, 0, 4);
                Await.until("the mirror is removed again", 60, () -> cluster.inSync("db") == 2);
                require(cluster, 2);
                assertTrue(late.get());
                assertArrayEquals(block(4), reader.read(0, BLOCK));
            }
        }
    }
}
