package io.ashlar.ops.replication;

import java.util.concurrent.TimeUnit;

/**
 * Paces requests by the size of their answers. An answer's size is unknown in advance, so each
 * request pays its maximum, and gets the rest back. Thread-safe.
 */
public final class BandwidthLimit {

    /** How much unused time is kept. It covers the round trip for which a refund is outstanding. */
    private static final long BURST_NANOS = 250_000_000;

    private long bytesPerSecond;
    private long nextNanos;

    /** A rate of 0 means no limit. */
    public BandwidthLimit(long bytesPerSecond, long nowNanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.nextNanos = nowNanos;
    }

    /** Sets the rate for later requests. */
    public synchronized void setRate(long nextBytesPerSecond) {
        bytesPerSecond = nextBytesPerSecond;
    }

    /** Pays for a request and returns 0, or returns the nanoseconds to wait. */
    synchronized long tryPay(long bytes, long nowNanos) {
        if (nextNanos - nowNanos > 0) {
            return nextNanos - nowNanos;
        }
        nextNanos = nowNanos - Math.min(nowNanos - nextNanos, BURST_NANOS) + nanos(bytes);
        return 0;
    }

    public synchronized void pay(long bytes) throws InterruptedException {
        for (long wait = tryPay(bytes, System.nanoTime());
                wait > 0;
                wait = tryPay(bytes, System.nanoTime())) {
            TimeUnit.NANOSECONDS.timedWait(this, wait);
        }
    }

    synchronized void refund(long bytes) {
        nextNanos -= nanos(bytes);
        notifyAll();
    }

    private long nanos(long bytes) {
        return bytesPerSecond == 0 ? 0 : bytes * 1_000_000_000 / bytesPerSecond;
    }
}
