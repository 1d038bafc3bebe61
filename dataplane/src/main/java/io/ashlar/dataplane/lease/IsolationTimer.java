package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.message.Timing;

/**
 * Measures how long a coordinator has reached none of its mirrors, although other servers might.
 */
final class IsolationTimer {

    private static final int TERMS = 5;

    private boolean isolated;
    private long since;

    /** The timeout in nanoseconds. It exceeds the time to reconnect to a restarted server. */
    static long timeout(Timing timing) {
        return TERMS * timing.term();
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
