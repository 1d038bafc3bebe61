package io.ashlar.ops.load;

/** A histogram of fixed size, whose values are accurate to 1/64. Not thread-safe. */
public final class Latencies {

    private static final int PRECISION_BITS = 6;

    private final long[] counts = new long[Long.SIZE << PRECISION_BITS];
    private long total;

    Latencies() {}

    void add(long nanos) {
        int shift = Math.max(0, Long.SIZE - 1 - PRECISION_BITS - Long.numberOfLeadingZeros(nanos));
        counts[(shift << PRECISION_BITS) + (int) (nanos >> shift)]++;
        total++;
    }

    /** Returns the number of values. */
    public long count() {
        return total;
    }

    /** Returns the microseconds that the given percentage of the values do not exceed. */
    public double microseconds(double percentile) {
        long remaining = (long) Math.ceil(total * percentile / 100);
        int bucket = 0;
        while (remaining > counts[bucket]) {
            remaining -= counts[bucket++];
        }
        int shift = Math.max(0, (bucket >> PRECISION_BITS) - 1);
        return ((long) (bucket - (shift << PRECISION_BITS)) << shift) / 1000.0;
    }
}
