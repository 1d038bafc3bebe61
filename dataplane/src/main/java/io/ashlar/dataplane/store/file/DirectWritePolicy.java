package io.ashlar.dataplane.store.file;

import java.util.concurrent.TimeUnit;

/**
 * Suspends direct writes on a disk that is too slow for them. Direct writes block the caller once a
 * few megabytes are in flight, whereas the page cache can buffer much more, so a slow disk performs
 * better with buffered writes. Not thread-safe.
 */
final class DirectWritePolicy {
    /** The time for which each write may block its caller without counting as slow. */
    private static final long WRITE_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    /** The extra time allowed per byte, about the cost of allocating page cache for it. */
    private static final long BYTE_NANOS = 4;

    /** The accumulated excess time that is tolerated, because every disk stalls occasionally. */
    private static final long MAX_LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The number of bytes written through the page cache before direct writes are tried again. */
    static final long PAUSE_BYTES = 512L << 20;

    /**
     * The longest suspension of direct writes, in bytes written. Suspensions grow exponentially,
     * because each new attempt at direct writes evicts pages from the page cache, and refilling the
     * cache costs more than keeping to either write method.
     */
    static final long LONGEST_PAUSE_BYTES = 32L << 30;

    private static final int GROWTH = 4;

    private long nextPauseBytes = PAUSE_BYTES;
    private long lagNanos;
    private long pauseBytes;

    /** Returns whether to write these bytes directly. If not, they count towards the backoff. */
    boolean admits(int bytes) {
        boolean paused = pauseBytes > 0;
        pauseBytes = Math.max(0, pauseBytes - bytes);
        return !paused;
    }

    /** Records how long a direct write blocked its caller. */
    void recordWrite(long nanos, int bytes) {
        lagNanos = Math.max(0, lagNanos + nanos - WRITE_NANOS - BYTE_NANOS * bytes);
        nextPauseBytes = Math.max(PAUSE_BYTES, nextPauseBytes - (long) GROWTH * bytes);
        if (lagNanos > MAX_LAG_NANOS) {
            pause();
        }
    }

    /** Suspends direct writes, and lengthens the next backoff. */
    void pause() {
        lagNanos = 0;
        pauseBytes = nextPauseBytes;
        nextPauseBytes = Math.min(LONGEST_PAUSE_BYTES, GROWTH * nextPauseBytes);
    }
}
