package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.message.Timing;

/** How long a coordinator has reached no mirror, though others may. */
final class IsolationTimer {

    private static final int TERMS = 5;

    private boolean isolated;
    private long since;

    /** In nanoseconds: longer than the link to a server takes that has just come back. */
    static long timeout(Timing timing) {
        return TERMS * timing.term();
    }

    /** A mirror can be reached: whoever asks next begins anew. */
    void reset() {
        isolated = false;
    }

    /** Whether it has been so for too long; to be told now and then how it is. */
    boolean lasts(boolean still, Timing timing, long now) {
        if (still && !isolated) {
            since = now;
        }
        isolated = still;
        return still && now - since > timeout(timing);
    }
}
