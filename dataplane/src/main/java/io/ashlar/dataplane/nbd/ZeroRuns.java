package io.ashlar.dataplane.nbd;

import io.ashlar.common.block.Blocks;
import java.util.Arrays;

/**
 * Finds long runs of zeros in read data, so that they can be sent as holes. The scan is cheap: in a
 * block with data it stops at the first non-zero byte, and scanning a block of zeros costs less
 * than sending it.
 */
final class ZeroRuns {

    /** Shorter runs are sent as data, because an extra chunk costs more than it saves. */
    static final int MIN_BYTES = 32 << 10;

    private static final byte[] ZEROS = new byte[Blocks.SIZE];

    private final byte[] bytes;
    private final int skew;

    /**
     * Wraps data that starts at {@code offset} in the volume. Runs end at the volume's block
     * boundaries.
     */
    ZeroRuns(byte[] bytes, long offset) {
        this.bytes = bytes;
        this.skew = (int) offset & (Blocks.SIZE - 1);
    }

    /**
     * Returns the end of the zeros that start at {@code from}, or {@code from} if there are none.
     */
    int zerosEnd(int from) {
        int at = from;
        while (at < bytes.length) {
            int end = blockEnd(at);
            if (!Arrays.equals(bytes, at, end, ZEROS, 0, end - at)) {
                return at;
            }
            at = end;
        }
        return at;
    }

    /**
     * Returns the start of the next run of at least {@link #MIN_BYTES} zeros, or the end of the
     * data.
     */
    int dataEnd(int from) {
        int at = from;
        while (at < bytes.length) {
            int zerosEnd = zerosEnd(at);
            if (zerosEnd - at >= MIN_BYTES) {
                return at;
            }
            at = zerosEnd < bytes.length ? blockEnd(zerosEnd) : zerosEnd;
        }
        return at;
    }

    private int blockEnd(int from) {
        return Math.min(bytes.length, from + Blocks.SIZE - ((from + skew) & (Blocks.SIZE - 1)));
    }
}
