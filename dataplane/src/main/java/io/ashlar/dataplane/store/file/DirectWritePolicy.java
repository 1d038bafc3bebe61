package io.ashlar.dataplane.store.file;

import java.util.concurrent.TimeUnit;

/**
 * Suspends direct writes on a disk that is too slow for them. The direct writer blocks once a few
 * megabytes are in flight, so a slow disk does better with the kernel's writeback. Not thread-safe.
 */
final class DirectWritePolicy {
    /** The time that each write may block its caller. */
    private static final long WRITE_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    /** The extra time allowed per byte, about the cost of allocating page cache for it. */
    private static final long BYTE_NANOS = 4;

    /** The accumulated excess time that is tolerated, because every disk stalls occasionally. */
    private static final long MAX_LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The number of bytes written through the page cache before direct writes are tried again. */
    static final long PAUSE_BYTES = 512L << 20;

    /**
     * The limit of the exponential backoff. Each trial evicts pages from the page cache, and
     * refilling it costs more than staying with either method.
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
