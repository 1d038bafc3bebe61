package io.ashlar.dataplane.journal;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import java.util.List;

/**
 * An entry in a mirror's journal. After a crash, the journal holds a prefix of what was appended.
 * The mirror's content, {@code last} and {@code stale} are the result of replaying it (protocol.md,
 * "Durability").
 */
public sealed interface JournalRecord {

    /**
     * Applies a change and sets {@code last} to its position. The blocks are no longer stale,
     * unless the mirror has snapshots.
     *
     * @param position the position at which the change was first written; its seq is always the
     *     previous one plus 1
     * @param change the change to apply
     * @param floor the highest seq known to be on every required mirror; garbage collection may
     *     drop overwritten changes up to this seq
     */
    record Write(Position position, Change change, long floor) implements JournalRecord {}

    /**
     * Starts a resync, and sets {@code last} to {@code start}. A stale block becomes current when
     * it is written or copied. With snapshots only a copy counts, because a write does not bring
     * the old versions.
     *
     * @param start the position from which the mirror follows new changes
     * @param stale the blocks that may differ from the in-sync mirrors at {@code start}
     * @param cuts the extent's snapshot points at {@code start}; they replace the mirror's own,
     *     which may have been deleted while it was offline
     */
    record ResyncStart(Position start, BlockSet stale, List<Cut> cuts) implements JournalRecord {

        /** Copies the list. */
        public ResyncStart {
            cuts = List.copyOf(cuts);
        }

        /** Creates the record for an extent without snapshots. */
        public ResyncStart(Position start, BlockSet stale) {
            this(start, stale, List.of());
        }

        /**
         * Returns the snapshot points that a mirror has after this record. A snapshot that the
         * mirror has already passed and deleted is not restored: its old versions are gone, and the
         * resync copies only blocks that changed later.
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

    /**
     * Replaces a block that failed verification with a good copy. It applies only if the block
     * still holds the change {@code seq}, and does not consume a new seq.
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
