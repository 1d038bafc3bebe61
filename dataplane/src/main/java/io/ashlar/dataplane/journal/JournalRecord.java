package io.ashlar.dataplane.journal;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import java.util.List;

/**
 * An entry in a mirror's journal. After a crash, the journal holds a prefix of what was appended.
 * Replaying the journal yields the mirror's content, the epoch and sequence number of its newest
 * change ({@code last}), and the set of blocks that a resync has yet to copy ({@code stale}). See
 * protocol.md, "Durability".
 */
public sealed interface JournalRecord {

    /**
     * Applies a change, and makes its position the mirror's newest position. If a resync had yet to
     * copy the written blocks, it no longer needs to, unless the mirror has snapshots.
     *
     * @param position the position at which the change was first written; its sequence number (seq)
     *     is always that of the previous change plus 1
     * @param change the change to apply
     * @param floor the highest seq known to be on every mirror that must acknowledge writes;
     *     garbage collection may drop overwritten changes up to this seq
     */
    record Write(Position position, Change change, long floor) implements JournalRecord {}

    /**
     * Starts a resync: marks a set of blocks as stale, and sets the mirror's newest position to
     * {@code start}. A stale block becomes current when a client writes it or the resync copies it.
     * If the extent has snapshots, only a copy makes the block current, because a client write does
     * not carry the old versions that the snapshots need.
     *
     * @param start the position from which the mirror receives new changes
     * @param stale the blocks that may differ from the in-sync mirrors at {@code start}
     * @param cuts the extent's snapshot points at {@code start}; they replace the mirror's own
     *     list, because snapshots may have been deleted while the mirror was offline
     */
    record ResyncStart(Position start, BlockSet stale, List<Cut> cuts) implements JournalRecord {

        /** Copies the list. */
        public ResyncStart {
            cuts = List.copyOf(cuts);
        }

        /**
         * Returns the snapshot points that a mirror has after this record. If the mirror had
         * already applied a snapshot point and then deleted it, that point is not restored: the old
         * block versions that it needs are gone, and the resync copies only blocks that changed
         * later.
         *
         * @param last the mirror's position before this record
         * @param held the mirror's snapshot points before this record
         */
        public List<Cut> cutsFor(Position last, List<Cut> held) {
            return cuts.stream()
                    .filter(cut ->
                            held.contains(cut)
                                    || cut.at().epoch() > last.epoch()
                                    || cut.at().seq() > last.seq())
                    .toList();
        }
    }

    /**
     * Replaces blocks, including their old versions, with a copy from an in-sync mirror. The blocks
     * are then no longer stale.
     */
    record CopyPage(PageImage image) implements JournalRecord {}

    /** Like {@code CopyPage}, for all blocks of a zero run. */
    record CopyZeros(ZeroRun run) implements JournalRecord {}

    /**
     * Replaces a block that failed verification with a good copy. The repair applies only if the
     * block was last written by the change with the sequence number {@code seq}. A repair does not
     * consume a sequence number of its own.
     */
    record Repair(long block, long seq, Payload payload) implements JournalRecord {

        /** Checks the block number. */
        public Repair {
            if (block < 0) {
                throw new IllegalArgumentException("block " + block);
            }
        }
    }
}
