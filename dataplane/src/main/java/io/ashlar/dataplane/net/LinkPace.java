package io.ashlar.dataplane.net;

import java.time.Duration;

/**
 * Judges at each beat of a link whether its peer has been silent for too long, and says when the
 * next beat is. Time is passed in, as nanoseconds of any monotonic clock.
 *
 * <p>A link over which nothing was sent for a while may rest: it has one beat where it had four, as
 * long as its peer answers each. The first message ends that, and the peer's time begins with it:
 * no request waits longer than on a link that never rests.
 *
 * <p>Guarantees that a peer is not blamed for the sleep of this very loop: after one, what came
 * meanwhile is read before silence is judged.
 */
final class LinkPace {
    /** Within the time that a peer may be silent. */
    static final int BEATS = 4;

    /** Without a message, before a rest. */
    static final int QUIET_BEATS = 40;

    private final long sufferedNanos;
    private final boolean mayRest;
    private long heardAt;
    private long beatAt;
    private long quietBeats;

    /**
     * Begins as if the peer had just been heard.
     *
     * @param mayRest whether each beat asks the peer for an answer
     */
    LinkPace(Duration suffered, boolean mayRest, long now) {
        this.sufferedNanos = suffered.toNanos();
        this.mayRest = mayRest;
        restart(now);
    }

    /** The peer's time begins now. */
    void restart(long now) {
        heardAt = now;
        beatAt = now;
    }

    void heard(long now) {
        heardAt = now;
    }

    long heardAt() {
        return heardAt;
    }

    /**
     * A message is sent; returns whether that ends a rest.
     *
     * @param routine whether an idle link carries such, too: the rest goes on once the peer is
     *     heard
     */
    boolean used(boolean routine) {
        boolean rested = rests();
        quietBeats = routine ? Math.min(quietBeats, QUIET_BEATS - 1) : 0;
        return rested;
    }

    /** A beat; returns whether the peer is to be given up. */
    boolean tooLong(long now) {
        boolean slept = now - beatAt > pauseNanos() + sufferedNanos / BEATS;
        boolean heard = heardAt - beatAt > 0;
        boolean rested = rests();
        beatAt = now;
        if (heard) {
            quietBeats++;
        } else if (rested) {
            quietBeats = 0; // the question may have left late: one more beat, and a short one
        }
        return !rested && !slept && now - heardAt > sufferedNanos;
    }

    /** Until the next beat. */
    long pauseNanos() {
        return rests() ? sufferedNanos : sufferedNanos / BEATS;
    }

    private boolean rests() {
        return mayRest && quietBeats >= QUIET_BEATS;
    }
}
