package io.ashlar.dataplane.store.log.state;

import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * Numbers the intervals into which a mirror's snapshot points divide its seqs. A {@link
 * LocationPage} keeps that number for each block, in one byte. It stands in for the block's seq
 * where it only matters which snapshots see the block.
 *
 * <p>A deleted snapshot remains a bound, so that the numbers stay valid. A new generation of
 * numbers begins when they run out, or when a resync adds a snapshot of the past. Runs on the
 * device thread.
 */
final class SnapshotIntervals {

    private static final int MAX_BOUNDS = 255;

    /** The highest seq of each interval but the last, sorted. */
    private long[] bounds = {};

    private long highestSeq;
    private int generation;

    /** Follows a change of the snapshots, whose seqs are sorted. */
    void snapshots(long[] seqs) {
        long[] added =
                Arrays.stream(seqs).filter(s -> Arrays.binarySearch(bounds, s) < 0).toArray();
        if (added.length == 0) {
            return;
        }
        if (added[0] < highestSeq || bounds.length + added.length > MAX_BOUNDS) {
            generation++;
            bounds = seqs.clone();
        } else {
            bounds = LongStream.concat(Arrays.stream(bounds), Arrays.stream(added)).toArray();
        }
        highestSeq = Math.max(highestSeq, added[added.length - 1]);
    }

    int generation() {
        return generation;
    }

    /** Returns whether the numbers of a generation can be used. */
    boolean isCurrent(int ofPage) {
        return ofPage == generation && bounds.length <= MAX_BOUNDS;
    }

    /** Returns the number of the interval that contains a seq. */
    byte of(long seq) {
        highestSeq = Math.max(highestSeq, seq);
        int found = Arrays.binarySearch(bounds, seq);
        return (byte) (found < 0 ? ~found : found);
    }

    /** Returns the highest seq that an interval can contain. */
    long end(byte interval) {
        int index = Byte.toUnsignedInt(interval);
        return index < bounds.length ? bounds[index] : Long.MAX_VALUE;
    }
}
