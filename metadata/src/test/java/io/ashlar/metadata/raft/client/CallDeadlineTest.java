package io.ashlar.metadata.raft.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.retry.RetryPolicy;
import org.junit.jupiter.api.Test;

class CallDeadlineTest {

    private long now = 5;
    private final CallDeadline limit = new CallDeadline(Duration.ofSeconds(10), () -> now);

    /** Fails another attempt after the given time, and returns the policy's decision. */
    private RetryPolicy.Action failsAfter(long millis) {
        now += TimeUnit.MILLISECONDS.toNanos(millis);
        return fails(1, new IOException("Connection refused"));
    }

    private RetryPolicy.Action fails(int attempt, IOException cause) {
        return limit.handleAttemptFailure(
                new RetryPolicy.Event() {
                    @Override
                    public int getAttemptCount() {
                        return attempt;
                    }

                    @Override
                    public Throwable getCause() {
                        return cause;
                    }
                });
    }

    private long pauseAfter(long millis) {
        return failsAfter(millis).getSleepTime().toLong(TimeUnit.MILLISECONDS);
    }

    @Test
    void backsOffWhileNoPeerAnswers() {
        limit.begin();
        assertEquals(30, pauseAfter(0));
        assertEquals(30, pauseAfter(400)); // an election
        assertEquals(125, pauseAfter(1600));
        limit.begin();
        assertEquals(500, pauseAfter(9_000));
        limit.answered();
        assertEquals(30, pauseAfter(900));
    }

    /** Uses Ratis' real client, to see which events it passes to its policy. */
    @Test
    void followsTheFirstRedirectAtOnce() throws IOException {
        assertEquals(List.of(0L, 30L), pausesOfACallThatIsRedirected(2));
    }

    private List<Long> pausesOfACallThatIsRedirected(int times) throws IOException {
        List<Long> pauses = new ArrayList<>();
        RaftGroup group = Group.of(List.of(new HostPort("a", 1), new HostPort("b", 1)));
        RaftClientRpc peers =
                new RaftClientRpc() {
                    @Override
                    public RaftClientReply sendRequest(RaftClientRequest request) {
                        RaftClientReply.Builder reply =
                                RaftClientReply.newBuilder().setRequest(request);
                        return pauses.size() < times
                                ? reply.setException(elsewhere(request.getServerId(), group))
                                        .build()
                                : reply.setSuccess().build();
                    }

                    @Override
                    public void addRaftPeers(Collection<RaftPeer> more) {}

                    @Override
                    public void close() {}
                };
        RetryPolicy noted =
                event -> {
                    RetryPolicy.Action action = limit.handleAttemptFailure(event);
                    pauses.add(action.getSleepTime().toLong(TimeUnit.MILLISECONDS));
                    return action;
                };
        try (RaftClient client =
                RaftClient.newBuilder()
                        .setProperties(ClientSettings.properties())
                        .setRaftGroup(group)
                        .setClientRpc(peers)
                        .setRetryPolicy(noted)
                        .build()) {
            limit.begin();
            client.io().sendReadOnly(Message.EMPTY);
        }
        return pauses;
    }

    private static NotLeaderException elsewhere(RaftPeerId asked, RaftGroup group) {
        RaftPeer other =
                group.getPeers().stream()
                        .filter(peer -> !peer.getId().equals(asked))
                        .findAny()
                        .orElseThrow();
        return new NotLeaderException(
                RaftGroupMemberId.valueOf(asked, Group.ID), other, group.getPeers());
    }

    @Test
    void endsWithTheCall() {
        limit.begin();
        assertFalse(failsAfter(10_000).shouldRetry());
    }
}
