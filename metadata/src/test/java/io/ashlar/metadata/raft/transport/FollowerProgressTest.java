package io.ashlar.metadata.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests when a follower counts as caught up. */
class FollowerProgressTest {

    private static final long SECOND = 1_000_000_000;
    private static final Optional<String> NO_LEADER = Optional.of("has no contact with a leader");
    private static final Optional<String> BEHIND =
            Optional.of("is catching up with the leader's log");

    private final FollowerProgress progress = new FollowerProgress();

    @Test
    void needsALeader() {
        assertEquals(NO_LEADER, progress.obstacle(0));
        progress.heard(7, 7, 0);
        assertEquals(Optional.empty(), progress.obstacle(SECOND));
        assertEquals(NO_LEADER, progress.obstacle(FollowerProgress.MAX_LAG.toNanos() + 1));
    }

    @Test
    void isBehindUntilItHasAppliedWhatWasCommittedRecently() {
        progress.heard(1000, 10, 0);
        assertEquals(BEHIND, progress.obstacle(0));
        progress.heard(2000, 1000, 10 * SECOND);
        assertEquals(BEHIND, progress.obstacle(10 * SECOND));
        progress.heard(2100, 2000, 11 * SECOND);
        assertEquals(Optional.empty(), progress.obstacle(11 * SECOND));
    }

    @Test
    void aBusyFollowerStaysReadyUntilItStopsApplying() {
        progress.heard(5, 0, 0);
        for (long n = 1; n <= 10; n++) {
            progress.heard(10 * n + 5, 10 * n, n * SECOND);
            assertEquals(Optional.empty(), progress.obstacle(n * SECOND));
        }
        progress.heard(200, 100, 15 * SECOND);
        assertEquals(BEHIND, progress.obstacle(15 * SECOND));
    }
}
