package io.ashlar.dataplane.front;

/**
 * Detects a connection that holds buffer space without transferring data. It compares byte counts
 * from one periodic check to the next, so that the I/O path need not read the clock. Confined to
 * its loop.
 */
public final class StallDetector {

    /** Transferring less than this within the stall time does not count as progress. */
    static final int MIN_BYTES = 1 << 20;

    private long sinceNanos;
    private long moved = MIN_BYTES;

    /** Counts bytes that were received or sent. */
    public void moved(long bytes) {
        moved += bytes;
    }

    /** Restarts the timeout at the next check, because a new payload has begun. */
    public void restart() {
        moved = MIN_BYTES;
    }

    /** Returns whether bytes have been held without progress for {@code stallNanos}. */
    public boolean stalled(boolean holding, long nowNanos, long stallNanos) {
        if (!holding || moved >= MIN_BYTES) {
            sinceNanos = nowNanos;
            moved = 0;
            return false;
        }
        return nowNanos - sinceNanos >= stallNanos;
    }
}
