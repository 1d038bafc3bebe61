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
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server that has nothing to do waits with its heartbeat for as long as the group allows. */
@Timeout(120)
final class RestingServerTest {
    private static final String NAME = "server-4";

    /** Allows rests that are far longer than a session, while it is lenient. */
    private record Lenient(
            MetadataClient group, AtomicBoolean lenient, CompletableFuture<Runnable> wake)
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
            wake.complete(waking);
            return lenient.get() ? Duration.ofHours(1) : Duration.ZERO;
        }

        @Override
        public void close() {
            group.close();
        }
    }

    @Test
    void itIsSilentUntilItIsWoken(@TempDir Path directory) throws Exception {
        CompletableFuture<Runnable> wake = new CompletableFuture<>();
        AtomicBoolean lenient = new AtomicBoolean(true);
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.start(NAME, group -> new Lenient(group, lenient, wake));
            Await.until("its session has ended", 30, () -> state(cluster) == ServerState.EXPIRED);

            lenient.set(false);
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
