package io.ashlar.dataplane.store;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.RunQuery;
import java.util.Set;

/** A request for one mirror on a device. */
public sealed interface StoreRequest {

    /**
     * Durably creates the mirror, filled with zeros. If the mirror already exists for the same
     * extent, its label is replaced, and it grows to the size in the new label; the added blocks
     * are zeros. A mirror never shrinks.
     */
    record Create(MirrorLabel label) implements StoreRequest {}

    /** Durably deletes the mirror and frees its space. Succeeds if the mirror does not exist. */
    record Drop() implements StoreRequest {}

    /** Durably replaces the mirror's persistent state. */
    record Persist(Standing standing) implements StoreRequest {}

    /**
     * Appends a record to the journal. The reply comes once the record would survive a process
     * crash. A {@code Write} fails with {@code INVALID} unless its sequence number directly follows
     * that of the mirror's newest change. Appends that were queued behind a failed append therefore
     * cannot leave a gap.
     */
    record Append(JournalRecord record) implements StoreRequest {}

    /** Makes all earlier appends durable, so that they survive a power loss. */
    record Sync() implements StoreRequest {}

    /** Reads blocks and verifies their checksums. Blocks without data read as zeros. */
    record Read(BlockRange range) implements StoreRequest {}

    /**
     * Scrubs one page (256 blocks) of the mirror: verifies the checksums of its blocks, including
     * the old versions that snapshots need, and of the part of the block map that describes them.
     * It reads from the disk and bypasses all caches. It runs in the background and may take long.
     */
    record Verify(int page) implements StoreRequest {}

    /**
     * Lists the blocks whose last change has a sequence number above {@code after}. A trim counts
     * as a change.
     */
    record ListChanged(long after) implements StoreRequest {}

    /**
     * Lists zero runs, not necessarily all. No snapshot that the mirror has when the request
     * arrives needs an old version of their blocks.
     */
    record ListZeros() implements StoreRequest {}

    /**
     * Reads blocks from a snapshot. Fails with {@code NOT_FOUND} if the mirror lacks exactly this
     * snapshot point, or if a resync has yet to copy some of the blocks.
     */
    record ReadAsOf(Cut cut, BlockRange range) implements StoreRequest {}

    /** Lists the mirror's snapshot points. */
    record ListCuts() implements StoreRequest {}

    /**
     * Deletes the snapshots that are in {@code known} but not in {@code keep}. A snapshot that is
     * not in {@code known} stays, because the sender may not have heard of it yet. The space is
     * reclaimed in the background.
     */
    record KeepSnapshots(Set<SnapshotId> keep, KnownIds known) implements StoreRequest {

        /** Copies the set. */
        public KeepSnapshots {
            keep = Set.copyOf(keep);
        }
    }

    /** Returns block status as runs. For a snapshot, it fails like {@code ReadAsOf}. */
    record ListRuns(RunQuery query) implements StoreRequest {}

    /**
     * Reads and verifies the blocks of {@code page} that {@code mask} selects, together with their
     * old versions that snapshots need. If they do not all fit into one message, the reply contains
     * only the first blocks, but at least one.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record ReadImage(int page, long[] mask) implements StoreRequest {}

    /**
     * Reads the mirror's recent changes with the sequence numbers {@code from} to {@code to},
     * inclusive and in order. The reply has up to {@code maxBytes} of payload, but at least one
     * change. The device retains all changes above the mirror's floor, which is the highest
     * sequence number known to be committed.
     */
    record ReadTail(long from, long to, int maxBytes) implements StoreRequest {}
}
