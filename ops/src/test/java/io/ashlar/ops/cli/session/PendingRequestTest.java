package io.ashlar.ops.cli.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.metadata.raft.PeerSurvey;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PendingRequestTest {

    /** A script may create its first volume right after starting the peers. */
    @Test
    void aCommandWaitsForAGroupThatMayBeStarting() throws Exception {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        HostPort closedPort;
        try (ServerSocket closed = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            closedPort = new HostPort("127.0.0.1", closed.getLocalPort());
        }
        PeerSurvey survey = new MetadataGroup(List.of(closedPort), Optional.empty()).survey();
        PendingRequest<Answer> request =
                new PendingRequest<>(new PeerProbes(survey::again), answer::join);
        var _ = survey.over().join(); // no peer is reachable
        CompletableFuture<Answer> got =
                CompletableFuture.supplyAsync(request::answerAllowingStartup);
        CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS)
                .execute(() -> answer.complete(new Answer.Done()));
        assertEquals(new Answer.Done(), got.join());
    }
}
