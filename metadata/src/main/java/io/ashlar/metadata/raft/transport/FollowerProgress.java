package io.ashlar.metadata.raft.transport;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tracks whether a follower has caught up with its leader. A busy follower is always a few entries
 * behind, so it counts as caught up if it has applied all that was committed a moment ago.
 * Thread-safe. Times are nanoseconds of a monotonic clock.
 */
public final class FollowerProgress {

    /** Several heartbeats and an election fit into this time. */
    static final Duration MAX_LAG = Duration.ofSeconds(3);

    private OptionalLong heardAt = OptionalLong.empty();

    /** The latest time at which the group had committed nothing that is not applied here. */
    private OptionalLong caughtUpAt = OptionalLong.empty();

    /** A commit index that the follower has yet to reach, and when the leader reported it. */
    private long target = Long.MAX_VALUE;

    private long targetAt;

    /** Records a leader's request, with the group's commit index and this peer's applied index. */
    synchronized void heard(long committed, long applied, long now) {
        boolean reached = applied >= target;
        if (applied >= committed) {
            caughtUpAt = OptionalLong.of(now);
        } else if (reached) {
            caughtUpAt = OptionalLong.of(targetAt);
        }
        if (reached || heardAt.isEmpty()) {
            target = committed;
            targetAt = now;
        }
        heardAt = OptionalLong.of(now);
    }

    /** Returns why the follower has not caught up; empty if it has. */
    public synchronized Optional<String> obstacle(long now) {
        if (!isRecent(heardAt, now)) {
            return Optional.of("has no contact with a leader");
        }
        return isRecent(caughtUpAt, now)
                ? Optional.empty()
                : Optional.of("is catching up with the leader's log");
    }

    private static boolean isRecent(OptionalLong time, long now) {
        return time.isPresent() && now - time.getAsLong() <= MAX_LAG.toNanos();
    }
}
