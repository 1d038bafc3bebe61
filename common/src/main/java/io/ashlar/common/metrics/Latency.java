package io.ashlar.common.metrics;

import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A cumulative latency histogram with fixed buckets. It allows one writer at a time and any number
 * of readers, so recording needs no atomic instruction. A reader may see the latest counts with a
 * delay.
 */
public final class Latency {

    private static final double NANOS = 1e9;

    /**
     * Upper bounds of the buckets, in seconds, as Prometheus writes them in the label {@code le}.
     */
    static final List<String> BOUNDS =
            List.of("0.0001", "0.0003", "0.001", "0.003", "0.01", "0.03", "0.1", "1.0", "+Inf");

    private static final long[] BOUND_NANOS =
            BOUNDS.stream()
                    .limit(BOUNDS.size() - 1)
                    .mapToLong(bound -> Math.round(Double.parseDouble(bound) * NANOS))
                    .toArray();

    private static final int SUM = BOUNDS.size();

    private final AtomicLongArray counts = new AtomicLongArray(SUM + 1);

    /** Creates an empty histogram. */
    public Latency() {}

    /** Records one duration. */
    public void took(long nanos) {
        int bucket = 0;
        while (bucket < BOUND_NANOS.length && nanos > BOUND_NANOS[bucket]) {
            bucket++;
        }
        counts.setOpaque(bucket, counts.getPlain(bucket) + 1);
        counts.setOpaque(SUM, counts.getPlain(SUM) + nanos);
    }

    /** Returns the current counts. */
    public Counted counted() {
        long[] within = new long[BOUNDS.size()];
        long all = 0;
        for (int i = 0; i < within.length; i++) {
            all += counts.getOpaque(i);
            within[i] = all;
        }
        return new Counted(within, counts.getOpaque(SUM) / NANOS);
    }

    /**
     * A sample of the histogram.
     *
     * @param within for each bucket, the number of durations at or below its upper bound; the last
     *     element counts all durations
     * @param seconds the sum of all durations
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Counted(long[] within, double seconds) {

        /** Returns the number of recorded durations. */
        public long count() {
            return within[within.length - 1];
        }
    }
}
