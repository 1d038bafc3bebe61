package io.ashlar.dataplane.store;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import java.util.Set;

/** A request for one mirror on a device. */
public sealed interface StoreRequest {

    /**
     * Durably creates the mirror, filled with zeros. If it exists for the same extent, it takes the
     * new label and grows as needed; new blocks are zeros. A mirror never shrinks.
     */
    record Create(MirrorLabel label) implements StoreRequest {}

    /** Durably deletes the mirror and frees its space. Succeeds if the mirror does not exist. */
    record Drop() implements StoreRequest {}

    /** Durably replaces the mirror's persistent state. */
    record Persist(Standing standing) implements StoreRequest {}

    /**
     * Appends a record to the journal. The reply comes once the record would survive a process
     * crash. A {@code Write} whose seq is not the mirror's last plus 1 fails with {@code INVALID},
     * so that appends queued behind a failed one cannot leave a gap.
     */
    record Append(JournalRecord record) implements StoreRequest {}

    /** Makes all earlier appends durable, so that they survive a power loss. */
    record Sync() implements StoreRequest {}

    /** Reads blocks and verifies their checksums. Blocks without data read as zeros. */
    record Read(BlockRange range) implements StoreRequest {}

    /**
     * Scrubs the blocks of {@code page} and its stored map page, reading from the disk and
     * bypassing all caches. It runs in the background and may take long.
     */
    record Verify(int page) implements StoreRequest {}

    /** Lists the blocks whose last change, including trims, has a seq above {@code after}. */
    record ListChanged(long after) implements StoreRequest {}

    /**
     * Reads blocks from a snapshot. Fails with {@code NOT_FOUND} if the mirror lacks exactly this
     * snapshot point, or if a resync has yet to copy some of the blocks.
     */
    record ReadAsOf(Cut cut, BlockRange range) implements StoreRequest {}

    /** Returns the block status of a range in a snapshot. Fails like {@code ReadAsOf}. */
    record SurveyAsOf(Cut cut, BlockRange range) implements StoreRequest {}

    /**
     * Returns the status of the blocks in a snapshot that changed after seq {@code after}. Fails
     * like {@code ReadAsOf}.
     */
    record ListSince(Cut cut, long after, BlockRange range) implements StoreRequest {}

    /** Lists the mirror's snapshot points. */
    record ListCuts() implements StoreRequest {}

    /**
     * Deletes the snapshots that are in {@code known} but not in {@code keep}. Snapshots that the
     * sender did not know of stay. The space is reclaimed in the background.
     */
    record KeepSnapshots(Set<SnapshotId> keep, KnownIds known) implements StoreRequest {

        /** Copies the set. */
        public KeepSnapshots {
            keep = Set.copyOf(keep);
        }
    }

    /** Returns the block status of a range: one kind per block (see {@code PageImage}). */
    record Survey(BlockRange range) implements StoreRequest {}

    /**
     * Reads and verifies the blocks of {@code page} that {@code mask} selects, with the old
     * versions that snapshots need. If they do not fit into one message, the reply has a prefix of
     * at least one block.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record ReadImage(int page, long[] mask) implements StoreRequest {}

    /**
     * Reads the changes with {@code from <= seq <= to} in order, up to {@code maxBytes} of payload
     * but at least one change. The device retains all changes above the mirror's floor.
     */
    record ReadTail(long from, long to, int maxBytes) implements StoreRequest {}
}
