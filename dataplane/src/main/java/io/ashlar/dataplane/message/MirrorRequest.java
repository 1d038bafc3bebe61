package io.ashlar.dataplane.message;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.journal.ZeroRun;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.Roster;
import java.util.List;
import java.util.Optional;

/**
 * A request to a mirror (protocol.md, "Mirror sessions"). A {@code Fence} request begins a session.
 * Every other request must belong to the most recently begun session, except for snapshot reads,
 * which need no session.
 */
public sealed interface MirrorRequest {

    /** Whether an idle coordinator also sends this request. */
    default boolean routine() {
        return this instanceof Ask;
    }

    /**
     * Opens a session, which fences off coordinators with lower epochs. The mirror must either
     * accept the sender's epoch or refuse it.
     *
     * @param device the device on which the metadata places the mirror; a copy on another device is
     *     ignored
     * @param label the metadata to store with the mirror, which identifies its cluster, volume and
     *     extent
     * @param mayCreate whether the mirror may be created if it is missing. It is true only if the
     *     mirror cannot have held acknowledged data as a member of the in-sync set. Such a mirror
     *     may also lack blocks that a clone has copied from its origin snapshot, so if it already
     *     exists, it keeps the origin that its stored label names
     */
    record Fence(DeviceId device, MirrorLabel label, boolean mayCreate) implements MirrorRequest {}

    /**
     * Requests a read lease, during which the mirror accepts no higher epoch. Also serves as the
     * coordinator's heartbeat.
     */
    record Ask(long id, long floor) implements MirrorRequest {}

    /** Returns the read lease, so that the next coordinator need not wait for it to expire. */
    record Release() implements MirrorRequest {}

    /**
     * Appends a change to the mirror's journal. Changes are sent in the order of their sequence
     * numbers, and are answered by {@code Written}.
     */
    record Write(JournalRecord.Write record) implements MirrorRequest {}

    /** Makes every change up to sequence number {@code through} durable. */
    record Flush(long id, long through) implements MirrorRequest {}

    /**
     * Tells the mirror that it belongs to the in-sync set after a takeover or its resync. The
     * mirror clears its suspect flag, which marks a possible loss of unflushed data.
     */
    record Member(Roster roster) implements MirrorRequest {}

    /** Reads blocks. */
    record Read(long id, BlockRange range) implements MirrorRequest {}

    /** Lists the blocks that changed after sequence number {@code after}. */
    record ListChanged(long id, long after) implements MirrorRequest {}

    /**
     * Reads recent changes from the journal, so that a takeover can replay them to mirrors that
     * lack them.
     */
    record ReadTail(long id, long from, long to) implements MirrorRequest {}

    /**
     * Reads blocks of one page (256 blocks) with their sequence numbers, so that they can be copied
     * to another mirror.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record ReadImage(long id, int page, long[] mask) implements MirrorRequest {}

    /**
     * Starts a resync of the mirror. The mirror sets its journal position to {@code start}, and
     * records that the {@code stale} blocks have yet to be copied. If {@code cuts} is present, it
     * replaces the mirror's snapshot points.
     */
    record StartResync(long id, Position start, BlockSet stale, Optional<List<Cut>> cuts)
            implements MirrorRequest {

        /** Copies the list. */
        public StartResync {
            cuts = cuts.map(List::copyOf);
        }

        /** Creates a request that leaves the mirror's snapshot points unchanged. */
        public StartResync(long id, Position start, BlockSet stale) {
            this(id, start, stale, Optional.empty());
        }
    }

    /** Lists the mirror's snapshot points. */
    record ListCuts(long id) implements MirrorRequest {}

    /**
     * Reads blocks of a snapshot. Snapshot data never changes, so this request belongs to no
     * session and needs no coordinator.
     */
    record ReadAsOf(long id, Cut cut, BlockRange range) implements MirrorRequest {}

    /** Queries block status as runs. A query of a snapshot belongs to no session. */
    record ListRuns(long id, RunQuery query) implements MirrorRequest {

        /** Whether it queries a snapshot. */
        public boolean ofSnapshot() {
            return query.cut().isPresent();
        }
    }

    /** Stores blocks that a resync has read from an in-sync mirror. */
    record CopyPage(long id, PageImage image) implements MirrorRequest {}

    /**
     * Ends a resync. The mirror makes every change up to sequence number {@code through} durable,
     * and then clears its suspect flag, which marks a possible loss of unflushed data.
     */
    record JoinReady(long id, long through) implements MirrorRequest {}

    /** Lists pages that can be copied without being read. The list may be incomplete. */
    record ListZeros(long id) implements MirrorRequest {}

    /** Stores a run that an in-sync mirror has listed. */
    record CopyZeros(long id, ZeroRun run) implements MirrorRequest {}

    /** Replaces a corrupt block with a good copy, unless the block has changed since. */
    record Repair(long block, long seq, Payload payload) implements MirrorRequest {}
}
