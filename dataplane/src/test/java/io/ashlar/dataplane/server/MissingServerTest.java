package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.Await;
import io.ashlar.metadata.model.VolumePolicy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("long")
class MissingServerTest {

    /** One of the two servers gets the lease; the other tries to forward to it. */
    @Test
    void clientsOfEveryServerAreToldWhichServerHasTheLatestWrites(@TempDir Path directory)
            throws Exception {
        try (TestCluster cluster = new TestCluster(directory);
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            cluster.createVolume("v", 8 << 20, 0, new VolumePolicy(3, 2).withMinCopies(1));
            try (NbdClient client = cluster.connect("server-1", "v")) {
                cluster.stop("server-2");
                cluster.stop("server-3");
                client.write(0, NbdClient.nonZero(4096));
                client.flush();
            }
            Await.until("one in sync", 60, () -> cluster.inSync("v") == 1);
            cluster.stop("server-1");
            cluster.start("server-2");
            cluster.start("server-3");

            List<Future<String>> refusals =
                    Stream.of("server-2", "server-3")
                            .map(name ->
                                    threads.submit(() -> NbdClient.refusal(cluster.nbd(name), "v")))
                            .toList();
            for (Future<String> refusal : refusals) {
                String said = refusal.get();
                assertTrue(said.contains("latest writes are only on server 'server-1'"), said);
            }
        }
    }
}
