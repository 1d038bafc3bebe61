package io.ashlar.ops.cli.session;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.metadata.raft.PeerSurvey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class FailFastClientTest {

    /** Answers only when it is closed. */
    private record SlowGroup(CompletableFuture<Answer> answer) implements MetadataClient {
        @Override
        public Answer submit(Command command) {
            return answer.join();
        }

        @Override
        public Answer ask(Query query) {
            return answer.join();
        }

        @Override
        public void close() {
            answer.complete(new Answer.Done());
        }
    }

    @Test
    void aSlowRequestProbesThePeersAgain() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        int port;
        try (ServerSocket free = new ServerSocket(0, 50, loopback)) {
            port = free.getLocalPort();
        }
        HostPort peer = new HostPort("127.0.0.1", port);
        PeerSurvey atStart = new MetadataGroup(List.of(peer), Optional.empty()).survey();
        assertTrue(atStart.over().join());
        try (ServerSocket _ = new ServerSocket(port, 50, loopback);
                MetadataClient client =
                        new FailFastClient(new SlowGroup(new CompletableFuture<>()), atStart)) {
            String said =
                    String.valueOf(
                            assertThrows(
                                            StorageException.class,
                                            () -> client.ask(new Query.ShowStatus()))
                                    .getMessage());
            assertTrue(said.contains(peer + " (connected, but silent"), said);
        }
    }
}
