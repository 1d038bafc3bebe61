package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.dataplane.Await;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server that has nothing to do waits with its heartbeat for as long as the group allows. */
@Timeout(120)
final class RestingServerTest {
    private static final String NAME = "server-4";

    /** Allows one rest, far longer than a session. */
    private record Lenient(MetadataClient group, CompletableFuture<Runnable> wake)
            implements MetadataClient {
        @Override
        public Answer submit(Command command) {
            return group.submit(command);
        }

        @Override
        public Answer ask(Query query) {
            return group.ask(query);
        }

        @Override
        public Duration rest(Holder process, Runnable waking) {
            return wake.complete(waking) ? Duration.ofHours(1) : Duration.ZERO;
        }

        @Override
        public void close() {
            group.close();
        }
    }

    @Test
    void itIsSilentUntilItIsWoken(@TempDir Path directory) throws Exception {
        CompletableFuture<Runnable> wake = new CompletableFuture<>();
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.start(NAME, group -> new Lenient(group, wake));
            Await.until("its session has ended", 30, () -> state(cluster) == ServerState.EXPIRED);

            wake.get().run();

            Await.until("it is back", 30, () -> state(cluster) == ServerState.ALIVE);
        }
    }

    private static ServerState state(TestCluster cluster) {
        var found = (Answer.Servers) cluster.client().ask(new Query.ListServers());
        assertEquals(NAME, found.servers().getLast().id().name());
        return found.servers().getLast().state();
    }
}
