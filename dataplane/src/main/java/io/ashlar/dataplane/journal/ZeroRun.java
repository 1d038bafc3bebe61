package io.ashlar.dataplane.journal;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;

/**
 * Consecutive pages whose blocks have no data, the same seq and no old versions. A resync copies
 * them in one step.
 *
 * @param seq the seq of the change that zeroed them
 * @param trim whether they are holes, as opposed to allocated zeros
 */
public record ZeroRun(int firstPage, int pages, long seq, boolean trim) {

    /** Bounds the work of a mirror that still has data in these pages. */
    public static final int MAX_PAGES = 256;

    /** Checks the bounds. */
    public ZeroRun {
        if (pages < 1
                || pages > MAX_PAGES
                || firstPage < 0
                || firstPage > Integer.MAX_VALUE - pages
                || seq < 1) {
            throw new IllegalArgumentException(
                    "invalid zero run: pages " + firstPage + "+" + pages + ", seq " + seq);
        }
    }

    /** Returns the blocks of these pages. */
    public BlockRange range() {
        return new BlockRange((long) firstPage * Blocks.PER_PAGE, pages * Blocks.PER_PAGE);
    }
}
