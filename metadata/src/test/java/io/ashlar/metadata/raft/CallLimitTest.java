package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.retry.RetryPolicy;
import org.junit.jupiter.api.Test;

class CallLimitTest {

    private long now = 5;
    private final CallLimit limit = new CallLimit(Duration.ofSeconds(10), () -> now);

    /** What another attempt fails with, so long after the last. */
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
    void asksLessOftenTheLongerNobodyAnswers() {
        limit.begin();
        assertEquals(30, pauseAfter(0));
        assertEquals(30, pauseAfter(400)); // an election
        assertEquals(125, pauseAfter(1600));
        limit.begin();
        assertEquals(500, pauseAfter(9_000));
        limit.answered();
        assertEquals(30, pauseAfter(900));
    }

    @Test
    void followsTheFirstRedirectAtOnce() {
        RaftGroupMemberId asked = RaftGroupMemberId.valueOf(RaftPeerId.valueOf("a"), Group.ID);
        RaftPeer leader = RaftPeer.newBuilder().setId("b").build();
        IOException named = new NotLeaderException(asked, leader, List.of(leader));
        IOException unknown = new NotLeaderException(asked, null, List.of(leader));
        limit.begin();
        assertEquals(0, fails(1, named).getSleepTime().toLong(TimeUnit.MILLISECONDS));
        assertEquals(30, fails(2, named).getSleepTime().toLong(TimeUnit.MILLISECONDS));
        assertEquals(30, fails(1, unknown).getSleepTime().toLong(TimeUnit.MILLISECONDS));
    }

    @Test
    void endsWithTheCall() {
        limit.begin();
        assertFalse(failsAfter(10_000).shouldRetry());
    }
}
