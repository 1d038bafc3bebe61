package io.ashlar.metadata.raft.leader;

import io.ashlar.metadata.model.ClusterVersion;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class PeerFeatureLevelsTest {

    private static final HostPort PEER = new HostPort("10.0.0.1", 7101);

    private final List<HostPort> asked = new ArrayList<>();
    private OptionalInt answer = OptionalInt.empty();
    private final PeerFeatureLevels levels =
            new PeerFeatureLevels(
                    peer -> {
                        asked.add(peer);
                        return answer;
                    },
                    Runnable::run);

    private int pollAt(long seconds) {
        levels.poll(List.of(PEER), Duration.ofSeconds(seconds).toNanos());
        return levels.of(PEER);
    }

    @Test
    void aPeerHasLevelOneUntilItReportsMore() {
        assertEquals(1, levels.of(PEER));
        assertEquals(1, pollAt(1));
        answer = OptionalInt.of(ClusterVersion.LATEST.level());
        assertEquals(ClusterVersion.LATEST.level(), pollAt(3));
        // An unreachable peer keeps its last level.
        answer = OptionalInt.empty();
        assertEquals(ClusterVersion.LATEST.level(), pollAt(20));
        // A downgraded peer reports a lower level.
        answer = OptionalInt.of(1);
        assertEquals(1, pollAt(40));
        assertEquals(4, asked.size());
    }

    @Test
    void isNotAskedOnEveryPoll() {
        answer = OptionalInt.of(ClusterVersion.LATEST.level());
        pollAt(1);
        pollAt(2);
        pollAt(3);
        assertEquals(1, asked.size());
    }

    /** A peer may have been downgraded while another peer was the leader. */
    @Test
    void asksAllAgainWhenALeadershipBegins() {
        answer = OptionalInt.of(ClusterVersion.LATEST.level());
        pollAt(1);
        answer = OptionalInt.empty();
        levels.restart();
        assertEquals(1, pollAt(2));
        assertEquals(2, asked.size());
    }

    @Test
    void forgetsRemovedPeers() {
        answer = OptionalInt.of(ClusterVersion.LATEST.level());
        pollAt(1);
        levels.poll(List.of(), 0);
        assertEquals(1, levels.of(PEER));
    }

    @Test
    void oneThatIsAwayIsAskedAgainSoon() {
        answer = OptionalInt.of(ClusterVersion.LATEST.level());
        pollAt(0);
        answer = OptionalInt.empty();
        pollAt(20);

        answer = OptionalInt.of(1);
        assertEquals(1, pollAt(22));
    }
}
