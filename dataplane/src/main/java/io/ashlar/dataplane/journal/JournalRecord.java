package io.ashlar.dataplane.journal;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import java.util.List;

/**
 * An entry of a mirror's journal. The journal recovers to a prefix of what was appended, and
 * content, {@code last} and {@code stale} are what follows from replaying it (protocol.md, "What is
 * durable").
 */
public sealed interface JournalRecord {

    /**
     * A change. Sets {@code last} to its position; its blocks are no longer stale, unless there are
     * snapshots.
     *
     * @param position where it was first written; {@code seq} is always the last one plus 1
     * @param change what it does
     * @param floor highest seq known to be on every required mirror; a cleaner may drop what lies
     *     at or below it and is superseded
     */
    record Write(Position position, Change change, long floor) implements JournalRecord {}

    /**
     * A resync begins: {@code last} becomes {@code start}, and the blocks that may differ from the
     * in-sync mirrors at {@code start} are {@code stale} until they are written or copied; with
     * snapshots until they are copied, for a write does not bring what those need.
     *
     * @param cuts the extent's snapshots at {@code start}: the mirror has these from now on, and no
     *     other. What it had before may have been deleted while it was away
     */
    record ResyncStart(Position start, BlockSet stale, List<Cut> cuts) implements JournalRecord {

        /** Copies the list. */
        public ResyncStart {
            cuts = List.copyOf(cuts);
        }

        /** Of an extent without snapshots. */
        public ResyncStart(Position start, BlockSet stale) {
            this(start, stale, List.of());
        }

        /**
         * The cuts that a mirror has after this record. It does not get back one that it has passed
         * and dropped: the old versions are gone, and the resync copies only blocks that changed
         * later.
         *
         * @param last the mirror's position before
         * @param held its cuts before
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
     * Blocks as an in-sync mirror holds them, with what its snapshots need of them, replace all
     * that this mirror has of these blocks, and are no longer stale.
     */
    record CopyPage(PageImage image) implements JournalRecord {}

    /**
     * A good copy of a block that failed verification. Applied only while the block still holds the
     * change {@code seq}; takes no new seq.
     */
    record Repair(long block, long seq, Payload payload) implements JournalRecord {

        /** Checks the block. */
        public Repair {
            if (block < 0) {
                throw new IllegalArgumentException("block " + block);
            }
        }
    }
}
