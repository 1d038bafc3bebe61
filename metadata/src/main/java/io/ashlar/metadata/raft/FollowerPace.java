package io.ashlar.metadata.raft;

import java.time.Duration;

/**
 * Whether a follower may be sent fewer heartbeats than Ratis would. That leaves less of an election
 * timeout for delays, so it needs a while without entries, in which every answer came on time. One
 * thread looks; time is passed in, as nanoseconds of any monotonic clock.
 */
final class FollowerPace {
    /**
     * Within the leader's lease, which is nine tenths of the shortest election timeout. A longer
     * delay tells of a busy machine or network.
     */
    static final Pulse.Rhythm RESTING =
            new Pulse.Rhythm(Duration.ofMillis(400), Duration.ofMillis(50));

    private static final long SLACK_MILLIS = RESTING.slack().toMillis();
    private static final long SILENT_MILLIS = RESTING.every().toMillis() + SLACK_MILLIS;

    private final Calm calm;
    private long nextIndex;

    FollowerPace(Duration calmFor, long now) {
        this.calm = new Calm(calmFor, now);
    }

    /**
     * Looks at the follower.
     *
     * @param next the entry that it is to be sent next
     * @param silentMillis since its last answer
     * @param roundTripMillis of that answer
     */
    boolean rests(long next, long silentMillis, long roundTripMillis, long now) {
        if (next != nextIndex || silentMillis > SILENT_MILLIS || roundTripMillis > SLACK_MILLIS) {
            calm.disturb(now);
        }
        nextIndex = next;
        return calm.holds(now);
    }

    /** Whether nothing has ended the rest so far; from any thread. */
    boolean isCalm(long now) {
        return calm.holds(now);
    }

    /** Somebody waits for a heartbeat; from any thread. */
    void hurry(long now) {
        calm.disturb(now);
    }
}
