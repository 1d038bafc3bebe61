package io.ashlar.dataplane.lease;

import io.ashlar.dataplane.message.Timing;

/** How long a coordinator has reached no mirror, though others may. */
final class CutOff {

    private static final int TERMS = 5;

    private boolean cutOff;
    private long since;

    /** In nanoseconds: longer than the link to a server takes that has just come back. */
    static long patience(Timing timing) {
        return TERMS * timing.term();
    }

    /** A mirror can be reached: whoever asks next begins anew. */
    void over() {
        cutOff = false;
    }

    /** Whether it has been so for too long; to be told now and then how it is. */
    boolean lasts(boolean still, Timing timing, long now) {
        if (still && !cutOff) {
            since = now;
        }
        cutOff = still;
        return still && now - since > patience(timing);
    }
}
