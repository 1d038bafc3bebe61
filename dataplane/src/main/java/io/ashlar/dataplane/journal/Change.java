package io.ashlar.dataplane.journal;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.SnapshotId;

/** The effect of one write on an extent. A change always covers whole blocks. */
public sealed interface Change {

    /** Returns the affected blocks. */
    BlockRange range();

    /** Writes new data. */
    record Data(BlockRange range, Payload payload) implements Change {

        /** Checks that range and payload agree. */
        public Data {
            if (range.count() != payload.blocks()) {
                throw new IllegalArgumentException(range + " with " + payload);
            }
        }
    }

    /**
     * Zeroes blocks without carrying data. The blocks read as zeros whether or not they are
     * trimmed, but block status reports only trimmed blocks as holes.
     *
     * @param trim true to leave a hole, false to keep the blocks allocated
     */
    record Zero(BlockRange range, boolean trim) implements Change {}

    /**
     * Takes a snapshot of the extent (see {@link Cut}). When later changes overwrite blocks, the
     * mirror retains their old versions for the snapshot. This change modifies no block, so its
     * range is only a placeholder that is valid in every extent.
     */
    record Snapshot(SnapshotId id) implements Change {

        private static final BlockRange ANYWHERE = new BlockRange(0, 1);

        @Override
        public BlockRange range() {
            return ANYWHERE;
        }
    }
}
