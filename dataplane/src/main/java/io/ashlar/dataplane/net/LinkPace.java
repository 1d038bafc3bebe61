package io.ashlar.dataplane.net;

import java.time.Duration;

/**
 * Decides a link's heartbeat interval, and whether the remote server has timed out. The caller
 * passes in the time, as nanoseconds of any monotonic clock.
 *
 * <p>A link that has sent no message for a while becomes idle. An idle link sends only a quarter as
 * many heartbeats, provided that each heartbeat is answered. The next message ends the idle state
 * and restarts the timeout, so a failure is then detected as quickly as on a link that was never
 * idle.
 *
 * <p>A stall of the local event loop never causes a timeout. The timeout check is skipped once
 * after a stall, so that the loop can first read the data that arrived meanwhile.
 */
final class LinkPace {
    /** The number of heartbeats within one timeout. */
    static final int BEATS = 4;

    /** The number of heartbeats without a message after which a link is idle. */
    static final int QUIET_BEATS = 40;

    private final long timeoutNanos;
    private final boolean mayIdle;
    private long heardAt;
    private long beatAt;
    private long quietBeats;

    /** Whether the last interval had a stall or no reply, so that the next one may be the last. */
    private boolean overdue;

    /**
     * Starts as if data had just been received.
     *
     * @param mayIdle whether the link may become idle, which requires that this side sends the
     *     PINGs
     */
    LinkPace(Duration timeout, boolean mayIdle, long now) {
        this.timeoutNanos = timeout.toNanos();
        this.mayIdle = mayIdle;
        restart(now);
    }

    /** Restarts the timeout. */
    void restart(long now) {
        heardAt = now;
        beatAt = now;
        overdue = false;
    }

    void heard(long now) {
        heardAt = now;
    }

    long heardAt() {
        return heardAt;
    }

    /**
     * Records that a message is sent, and returns whether the link was idle.
     *
     * @param routine whether the message is a periodic one that idle links also carry; if so, the
     *     link becomes idle again after the next reply
     */
    boolean used(boolean routine) {
        boolean wasIdle = isIdle();
        quietBeats = routine ? Math.min(quietBeats, QUIET_BEATS - 1) : 0;
        return wasIdle;
    }

    /** Called at each heartbeat. Returns whether the remote server has timed out. */
    boolean timedOut(long now) {
        boolean stalled = now - beatAt > pauseNanos() + timeoutNanos / BEATS;
        boolean heard = heardAt - beatAt > 0;
        boolean wasIdle = isIdle();
        beatAt = now;
        overdue = stalled || !heard;
        if (heard) {
            quietBeats++;
        } else if (wasIdle) {
            // The PING may have left late: allow one more short interval. A reply makes the link
            // idle again, so that an overloaded server does not get four times as many PINGs.
            quietBeats = QUIET_BEATS - 1;
        }
        return !wasIdle && !stalled && now - heardAt > timeoutNanos;
    }

    /**
     * Returns the time until the next heartbeat. That is up to half an interval early, on a common
     * grid, so that the links of one loop share their wakeups. A reply that is overdue gets the
     * full interval.
     */
    long delayNanos(long now) {
        long interval = pauseNanos();
        return overdue ? interval : interval - Math.floorMod(now, interval / 2);
    }

    /** Returns the heartbeat interval. */
    long pauseNanos() {
        return isIdle() ? timeoutNanos : timeoutNanos / BEATS;
    }

    private boolean isIdle() {
        return mayIdle && quietBeats >= QUIET_BEATS;
    }
}
