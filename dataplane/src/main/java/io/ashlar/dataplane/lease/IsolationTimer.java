package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.message.Timing;

/**
 * Measures how long a coordinator has been unable to reach its mirrors although the servers of
 * those mirrors are alive. After a timeout, the coordinator should give up its lease, because
 * another server may be able to reach them.
 */
final class IsolationTimer {

    private static final int TERMS = 5;

    private boolean isolated;
    private long since;

    /**
     * Returns the timeout in nanoseconds. It is longer than reconnecting to a restarted server
     * takes.
     */
    static long timeout(Timing timing) {
        return TERMS * timing.term();
    }

    boolean isRunning() {
        return isolated;
    }

    /** Resets the timer because a mirror is reachable again. */
    void reset() {
        isolated = false;
    }

    /** Updates the state, and returns whether the isolation has exceeded the timeout. */
    boolean lasts(boolean still, Timing timing, long now) {
        if (still && !isolated) {
            since = now;
        }
        isolated = still;
        return still && now - since > timeout(timing);
    }
}
