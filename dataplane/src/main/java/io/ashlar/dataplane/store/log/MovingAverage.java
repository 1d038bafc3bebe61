package io.ashlar.dataplane.store.log;

/** An exponential moving average of a duration. Several threads may update it. */
final class MovingAverage {
    private volatile long mean = Long.MAX_VALUE;

    void add(long nanos) {
        long before = mean;
        // A lost update only drops one sample.
        mean = before == Long.MAX_VALUE ? nanos : before + (nanos - before) / 8;
    }

    /** Returns whether the average is below the limit; false before the first sample. */
    boolean isBelow(long nanos) {
        return mean < nanos;
    }
}
