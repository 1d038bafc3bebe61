package io.ashlar.dataplane.store.log;

/** How long something takes of late: a running mean that several threads feed. */
final class MovingAverage {
    private volatile long mean = Long.MAX_VALUE;

    void add(long nanos) {
        long before = mean;
        // A lost update among threads costs one sample.
        mean = before == Long.MAX_VALUE ? nanos : before + (nanos - before) / 8;
    }

    /** False until it was done once. */
    boolean isBelow(long nanos) {
        return mean < nanos;
    }
}
