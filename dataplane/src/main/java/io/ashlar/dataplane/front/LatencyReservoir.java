package io.ashlar.dataplane.front;

import com.codahale.metrics.Reservoir;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.UniformSnapshot;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A latency histogram with eight buckets for each power of two. Recording takes one atomic
 * increment and no allocation, and quantiles are accurate to 12.5%. Old values decay: when a bucket
 * is full, all counts are halved.
 */
final class LatencyReservoir implements Reservoir {

    private static final int SUB_BITS = 3;
    private static final int SUB = 1 << SUB_BITS;
    private static final int BUCKETS = (Long.SIZE - SUB_BITS) * SUB;
    private static final int SAMPLES = 1024;
    private static final long FULL = 1 << 14;

    private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);

    @Override
    public int size() {
        return BUCKETS;
    }

    @Override
    public void update(long value) {
        if (counts.incrementAndGet(bucket(Math.max(0, value))) == FULL) {
            for (int i = 0; i < BUCKETS; i++) {
                counts.set(i, counts.get(i) / 2); // a lost update is harmless
            }
        }
    }

    /** Returns at most {@link #SAMPLES} values with the recorded distribution. */
    @Override
    public Snapshot getSnapshot() {
        long total = 0;
        for (int i = 0; i < BUCKETS; i++) {
            total += counts.get(i);
        }
        int samples = (int) Math.min(total, SAMPLES);
        long[] values = new long[samples];
        long seen = 0;
        int bucket = 0;
        for (int i = 0; i < samples; i++) {
            long rank = (2L * i + 1) * total / (2L * samples);
            while (bucket < BUCKETS - 1 && seen + counts.get(bucket) <= rank) {
                seen += counts.get(bucket++);
            }
            values[i] = middle(bucket);
        }
        return new UniformSnapshot(values);
    }

    static int bucket(long value) {
        if (value < SUB) {
            return (int) value;
        }
        int shift = Long.SIZE - 1 - SUB_BITS - Long.numberOfLeadingZeros(value);
        return (shift << SUB_BITS) + (int) (value >>> shift);
    }

    static long middle(int bucket) {
        if (bucket < 2 * SUB) {
            return bucket;
        }
        int shift = (bucket >>> SUB_BITS) - 1;
        long low = (long) ((bucket & (SUB - 1)) + SUB) << shift;
        return low + (1L << shift >>> 1);
    }
}
