package io.ashlar.dataplane.store.file;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Says when what went past the page cache is to be synced early. A virtual disk may hoard writes in
 * its host's memory, and take no others while it syncs them: many short syncs hurt less there than
 * a long one. Where each sync is quick, or each is slow, more of them only cost. One thread writes,
 * another may sync.
 */
final class SyncPace {
    /** An early sync covers so much. */
    static final long EARLY_BYTES = 4L << 20;

    /** From so much on, a sync shows whether the disk hoards. */
    private static final long LARGE_BYTES = 6 * EARLY_BYTES;

    private static final long LONG_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Early ones that are shorter would add up to no long one. */
    private static final long QUICK_NANOS = LONG_NANOS / 8;

    /** Early syncs are judged by their mean, over so many. */
    static final int JUDGED = 8;

    /** After so many a large one shows whether they are still needed. */
    static final int RUN = 8 * JUDGED;

    /** Where early ones were not much shorter, so many large ones pass before the next trial. */
    private static final int PAUSE = 32;

    private final AtomicLong unsynced = new AtomicLong();
    private volatile boolean early;
    private long largeNanos;
    private long earlyNanos;
    private int earlySyncs;
    private int paused;

    void queued(int bytes) {
        unsynced.addAndGet(bytes);
    }

    boolean isDue() {
        return early && unsynced.get() >= EARLY_BYTES;
    }

    /** A sync begins; returns the bytes that it covers. */
    long begin() {
        return unsynced.getAndSet(0);
    }

    /** It has ended. */
    synchronized void took(long nanos, long bytes) {
        if (bytes >= LARGE_BYTES) {
            largeNanos = nanos;
            paused = Math.max(0, paused - 1);
            early = paused == 0 && nanos > LONG_NANOS;
            earlyNanos = 0;
            earlySyncs = 0;
        } else if (early && bytes >= EARLY_BYTES) {
            earlyNanos += nanos;
            if (++earlySyncs % JUDGED == 0) {
                judge(earlyNanos / earlySyncs);
            }
        }
    }

    private void judge(long meanNanos) {
        boolean helped = meanNanos < largeNanos * 3 / 4;
        early = helped && meanNanos > QUICK_NANOS && earlySyncs < RUN;
        paused = helped ? 0 : PAUSE;
    }
}
