package io.ashlar.dataplane.journal;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import java.util.function.IntPredicate;

/**
 * Selected blocks of one page of a mirror, where a page is 256 consecutive blocks. This is the unit
 * that a resync copies.
 *
 * <p>The arrays are parallel, with one entry per block version, sorted by block index and then by
 * sequence number (seq). A block's last entry is its current version. Earlier entries are old
 * versions that snapshots need.
 *
 * @param page the page's index in the extent
 * @param indexes for each entry, the index of its block in the page, 0 to 255
 * @param seqs for each entry, the seq of the change that wrote it, or 0 if the block was never
 *     written
 * @param kinds for each entry, {@link #DATA}, {@link #ZERO} or {@link #HOLE}; an old version may
 *     also be {@link #LOST} or {@link #UNSURE}
 * @param data the content of the entries of kind {@code DATA}, in order
 */
@SuppressWarnings("ArrayRecordComponent") // compared by identity only
public record PageImage(int page, int[] indexes, long[] seqs, byte[] kinds, Payload data) {

    /** A block that was trimmed or never written. It reads as zeros and takes no space. */
    public static final byte HOLE = 0;

    /** A block that holds data. */
    public static final byte DATA = 1;

    /** A block of zeros that block status reports as allocated. */
    public static final byte ZERO = 2;

    /**
     * A block that was never written. Only a snapshot's block status distinguishes it from a hole.
     */
    public static final byte ABSENT = 3;

    /** A version whose data can no longer be read. */
    public static final byte LOST = 4;

    /**
     * A lost version whose exact seq is unknown: the entry holds only an upper bound. A block has
     * at most one such version, as its first entry.
     */
    public static final byte UNSURE = 5;

    /** Checks that the arrays agree, and that no block's current version is lost. */
    public PageImage {
        int withData = 0;
        for (byte kind : kinds) {
            withData += kind == DATA ? 1 : 0;
        }
        if (page < 0
                || indexes.length != seqs.length
                || indexes.length != kinds.length
                || withData != data.blocks()) {
            throw new IllegalArgumentException("inconsistent image of page " + page);
        }
        for (int i = 0; i < kinds.length; i++) {
            boolean last = i + 1 == kinds.length || indexes[i + 1] != indexes[i];
            if (kinds[i] == ABSENT || (kinds[i] >= LOST && last)) {
                throw new IllegalArgumentException(
                        "invalid block kind in the image of page " + page);
            }
        }
    }

    /** Returns a bitmap of the blocks that have a lost old version. */
    public long[] lostMask() {
        return mask(kind -> kind >= LOST);
    }

    /** Returns a bitmap of the blocks in the image. */
    public long[] mask() {
        return mask(_ -> true);
    }

    /** Returns a bitmap of the blocks that have a version with data. */
    public long[] dataMask() {
        return mask(kind -> kind == DATA);
    }

    private long[] mask(IntPredicate wanted) {
        long[] mask = new long[Blocks.PER_PAGE / Long.SIZE];
        for (int i = 0; i < indexes.length; i++) {
            if (wanted.test(kinds[i])) {
                mask[indexes[i] >>> 6] |= 1L << indexes[i];
            }
        }
        return mask;
    }

    /** Returns the block number in the extent of entry {@code i}. */
    public long block(int i) {
        return (long) page * Blocks.PER_PAGE + indexes[i];
    }
}
