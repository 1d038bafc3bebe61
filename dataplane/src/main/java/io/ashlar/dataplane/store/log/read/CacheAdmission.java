package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.log.state.LogRange;
import java.util.Arrays;

/**
 * Decides which uncached reads go through the page cache, and so fill it. The others use direct
 * I/O, which takes less CPU time. Threads share it without synchronization: a race changes only a
 * few decisions.
 */
final class CacheAdmission {
    /** One of this many reads is always admitted, so that an empty cache gets its first hits. */
    static final int SAMPLE_INTERVAL = 64;

    /** From a hit ratio of a quarter, this admits every read. */
    private static final int ADMISSIONS_PER_HIT = 3;

    private static final int MAX_CREDIT = 64;
    private static final int REMEMBERED = 1024;

    /** The memory pages of the log in which recent reads ended. */
    private final long[] recent = new long[REMEMBERED];

    private int reads;
    private int credit;

    CacheAdmission() {
        Arrays.fill(recent, Long.MIN_VALUE);
    }

    /** Counts a read that the page cache has served. */
    void hit() {
        if (credit < MAX_CREDIT) {
            credit += ADMISSIONS_PER_HIT;
        }
    }

    /**
     * Always admits a read that repeats a recent one, or continues it and so gains from readahead.
     */
    boolean admits(LogRange range) {
        long first = range.at() >> Blocks.SHIFT;
        long last = (range.at() + range.length()) >> Blocks.SHIFT;
        boolean known = has(last) || has(first) || has(first - 1);
        recent[Math.floorMod(last, REMEMBERED)] = last;
        return admits() || known;
    }

    /** Admits a sample of the reads, and more after hits. */
    boolean admits() {
        if (credit > 0) {
            credit--;
            return true;
        }
        return ++reads % SAMPLE_INTERVAL == 0;
    }

    private boolean has(long page) {
        return recent[Math.floorMod(page, REMEMBERED)] == page;
    }
}
