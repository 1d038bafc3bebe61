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

    private final long timeoutNanos;
    private final boolean mayIdle;
    private long heardAt;
    private long beatAt;
    private long quietBeats;

    /**
     * Begins as if the peer had just been heard.
     *
     * @param mayIdle whether each beat asks the peer for an answer
     */
    LinkPace(Duration timeout, boolean mayIdle, long now) {
        this.timeoutNanos = timeout.toNanos();
        this.mayIdle = mayIdle;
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
        boolean wasIdle = isIdle();
        quietBeats = routine ? Math.min(quietBeats, QUIET_BEATS - 1) : 0;
        return wasIdle;
    }

    /** A beat; returns whether the peer is to be given up. */
    boolean timedOut(long now) {
        boolean stalled = now - beatAt > pauseNanos() + timeoutNanos / BEATS;
        boolean heard = heardAt - beatAt > 0;
        boolean wasIdle = isIdle();
        beatAt = now;
        if (heard) {
            quietBeats++;
        } else if (wasIdle) {
            quietBeats = 0; // the question may have left late: one more beat, and a short one
        }
        return !wasIdle && !stalled && now - heardAt > timeoutNanos;
    }

    /** Until the next beat. */
    long pauseNanos() {
        return isIdle() ? timeoutNanos : timeoutNanos / BEATS;
    }

    private boolean isIdle() {
        return mayIdle && quietBeats >= QUIET_BEATS;
    }
}
