package io.ashlar.dataplane.journal;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;

/**
 * The size classes by which coordinators and devices limit the resyncs that run at the same time.
 */
public enum ResyncSize {
    /** The list takes no more memory than the extent's other state, and is not limited. */
    NEGLIGIBLE,
    /** At most 1 GiB is to be copied. */
    SHORT,
    LONG;

    /** The most pages of a negligible list. */
    public static final int NEGLIGIBLE_PAGES = 64;

    private static final long SHORT_BLOCKS = (1L << 30) / Blocks.SIZE;

    /** Classifies a resync by the blocks that it must copy. */
    public static ResyncSize of(BlockSet stale) {
        if (stale.pageCount() <= NEGLIGIBLE_PAGES) {
            return NEGLIGIBLE;
        }
        return stale.size() <= SHORT_BLOCKS ? SHORT : LONG;
    }
}
