package io.ashlar.dataplane.journal;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import java.util.function.IntPredicate;

/**
 * Some blocks of one page (256 blocks) as a mirror holds them: what resync copies. The arrays run
 * in parallel, one entry for each version of a block, in ascending order of {@code indexes} and
 * then of {@code seqs}: the last is what the block holds, those before it are what snapshots need.
 *
 * @param page index of the page in the extent
 * @param indexes of the blocks within the page, 0 to 255
 * @param seqs of the change that each version is; 0 if the block was never written
 * @param kinds what each block is: {@link #DATA}, {@link #ZERO} or {@link #HOLE}; of a version that
 *     only snapshots need also {@link #LOST} or {@link #UNSURE}
 * @param data the blocks of kind {@code DATA}, in order
 */
@SuppressWarnings("ArrayRecordComponent") // compared by identity only
public record PageImage(int page, int[] indexes, long[] seqs, byte[] kinds, Payload data) {

    /** Never written or trimmed: reads as zeros, holds no space. */
    public static final byte HOLE = 0;

    /** Has bytes. */
    public static final byte DATA = 1;

    /** Allocated zeros. */
    public static final byte ZERO = 2;

    /** Never written: told apart from {@link #HOLE} only where a snapshot is surveyed. */
    public static final byte ABSENT = 3;

    /** Had bytes that nobody can read any more. */
    public static final byte LOST = 4;

    /**
     * The same, and the seq is but the highest that it can have had. A block has at most one of
     * these, which comes first.
     */
    public static final byte UNSURE = 5;

    /** Checks that the arrays agree, and that no block has lost what it holds now. */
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

    /** The blocks of which snapshots lack a version here. */
    public long[] lostMask() {
        return mask(kind -> kind >= LOST);
    }

    /** The blocks of the image as the bits of a page. */
    public long[] mask() {
        return mask(_ -> true);
    }

    /** Those of them that have bytes. */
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

    /** Block number, within the extent, of entry {@code i}. */
    public long block(int i) {
        return (long) page * Blocks.PER_PAGE + indexes[i];
    }
}
