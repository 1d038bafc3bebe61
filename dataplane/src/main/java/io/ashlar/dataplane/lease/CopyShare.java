package io.ashlar.dataplane.lease;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Divides this server's bandwidth for resyncs and clone copies among the volumes that are copying.
 * The server's bandwidth is its share of a cluster-wide budget, and no volume gets more than the
 * per-volume limit. Thread-safe; volumes read and update it on their timer ticks, not for every
 * copy.
 */
public final class CopyShare {

    private static final long MIN_RATE = 64 << 10;

    private final long perVolume;
    private final AtomicLong share = new AtomicLong();
    private final AtomicInteger copying = new AtomicInteger();
    private final AtomicInteger resyncs = new AtomicInteger();

    /**
     * Creates a share that has no server limit yet.
     *
     * @param perVolume the bytes per second that one volume may copy
     */
    public CopyShare(long perVolume) {
        this.perVolume = perVolume;
    }

    /** Sets this server's share in bytes per second; 0 for no limit. */
    public void share(long bytesPerSecond) {
        share.set(bytesPerSecond);
    }

    /** Counts a volume that starts or stops copying. */
    void copying(boolean begins) {
        copying.addAndGet(begins ? 1 : -1);
    }

    /** Adds to the number of running resyncs, and returns the new total. */
    int resyncs(int more) {
        return resyncs.addAndGet(more);
    }

    /** The bytes per second that one volume may copy now. */
    long forOneVolume() {
        long all = share.get();
        return all == 0
                ? perVolume
                : Math.min(perVolume, Math.max(MIN_RATE, all / Math.max(1, copying.get())));
    }
}
