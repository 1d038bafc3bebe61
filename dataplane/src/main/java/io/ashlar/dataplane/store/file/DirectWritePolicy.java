package io.ashlar.dataplane.store.file;

import java.util.concurrent.TimeUnit;

/**
 * Says whether a disk is fast enough to be written past the page cache. The writer waits when a few
 * megabytes are under way: a slower disk is better left to the kernel, which writes behind. One
 * thread at a time.
 */
final class DirectWritePolicy {
    /** How long a write may hold up its writer. */
    private static final long WRITE_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    /** And so much longer for each byte: new pages of the cache would take about as long. */
    private static final long BYTE_NANOS = 4;

    /** Writes may fall behind by so much: any disk pauses now and then. */
    private static final long MAX_LAG_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** So much goes through the cache before the disk is tried again. */
    static final long PAUSE_BYTES = 512L << 20;

    /**
     * Each pause is longer than the last, up to this. A trial drops pages from the cache, and
     * getting them back costs more than either way does by itself.
     */
    static final long LONGEST_PAUSE_BYTES = 32L << 30;

    private static final int GROWTH = 4;

    private long nextPauseBytes = PAUSE_BYTES;
    private long lagNanos;
    private long pauseBytes;

    /** Whether these bytes go past the cache; else they count as written through it. */
    boolean admits(int bytes) {
        boolean paused = pauseBytes > 0;
        pauseBytes = Math.max(0, pauseBytes - bytes);
        return !paused;
    }

    /** A write past the cache has held up its writer for so long. */
    void recordWrite(long nanos, int bytes) {
        lagNanos = Math.max(0, lagNanos + nanos - WRITE_NANOS - BYTE_NANOS * bytes);
        nextPauseBytes = Math.max(PAUSE_BYTES, nextPauseBytes - (long) GROWTH * bytes);
        if (lagNanos > MAX_LAG_NANOS) {
            pause();
        }
    }

    /** The next writes go through the cache. */
    void pause() {
        lagNanos = 0;
        pauseBytes = nextPauseBytes;
        nextPauseBytes = Math.min(LONGEST_PAUSE_BYTES, GROWTH * nextPauseBytes);
    }
}
