package io.ashlar.dataplane.journal;

import io.ashlar.common.block.BlockSet;
import io.ashlar.metadata.model.FlushedPosition;

/** Detects an in-sync mirror that was restored to an older state. */
public final class Rollback {
    private Rollback() {}

    /**
     * Returns whether an in-sync mirror lacks data that the mapping tables record as flushed. That
     * is the case if the mirror's journal ends before the flushed position, or if the mirror still
     * has stale blocks, which means that it was restored to a state from the middle of a resync.
     *
     * @param last the position of the mirror's newest change
     * @param stale the blocks that a resync has yet to copy to the mirror
     */
    public static boolean lacksFlushedData(Position last, BlockSet stale, FlushedPosition flushed) {
        return last.seq() < flushed.seq()
                || last.epoch() < flushed.epoch()
                || (flushed.seq() > 0 && !stale.isEmpty());
    }
}
