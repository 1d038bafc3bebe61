package io.ashlar.metadata.raft;

import java.time.Duration;

/**
 * Whether a follower may be sent fewer heartbeats than Ratis would. That leaves less of an election
 * timeout for delays, so it needs a while without entries, in which every answer came on time. One
 * thread looks; time is passed in, as nanoseconds of any monotonic clock.
 */
final class FollowerPace {
    /** Below the leader's lease, which is nine tenths of the shortest election timeout. */
    static final long RESTING_MILLIS = 400;

    static final Duration CALM_AFTER = Duration.ofSeconds(10);

    /** A longer delay tells of a busy machine or network. */
    private static final long SLACK_MILLIS = 50;

    private final Calm calm;
    private long nextIndex;

    FollowerPace(long now) {
        this.calm = new Calm(CALM_AFTER, now);
    }

    /**
     * Looks at the follower.
     *
     * @param next the entry that it is to be sent next
     * @param silentMillis since its last answer
     * @param roundTripMillis of that answer
     */
    boolean rests(long next, long silentMillis, long roundTripMillis, long now) {
        if (next != nextIndex
                || silentMillis > RESTING_MILLIS + SLACK_MILLIS
                || roundTripMillis > SLACK_MILLIS) {
            calm.disturb(now);
        }
        nextIndex = next;
        return calm.holds(now);
    }

    /** Somebody waits for a heartbeat; from any thread. */
    void hurry(long now) {
        calm.disturb(now);
    }
}
