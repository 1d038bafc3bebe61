package io.ashlar.dataplane.message;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.Roster;
import java.util.List;
import java.util.Optional;

/**
 * What a coordinator asks of a mirror (protocol.md, "Mirror sessions"). Every request but {@code
 * Fence} must belong to the session that the last {@code Fence} began.
 */
public sealed interface MirrorRequest {

    /** Whether only a server can make sense of it that knows snapshots. */
    default boolean ofSnapshots() {
        return false;
    }

    /** Whether a coordinator without work sends such, too. */
    default boolean routine() {
        return this instanceof Ask;
    }

    /**
     * Begins a session: accept the epoch, or say why not.
     *
     * @param device where the mapping tables place the mirror; on another device it does not count
     * @param label whose copy the mirror is
     * @param mayCreate whether a mirror that is not there may be made: only when it cannot have
     *     held acknowledged data as a member. For the same reason an existing mirror may lack what
     *     a clone has copied, and keeps its lineage
     */
    record Fence(DeviceId device, MirrorLabel label, boolean mayCreate) implements MirrorRequest {}

    /** Asks for a promise not to accept a higher epoch; also the sign of life between the two. */
    record Ask(long id, long floor) implements MirrorRequest {}

    /** Gives the promise back: a handover need not wait for it. */
    record Release() implements MirrorRequest {}

    /** A change, in seq order; answered by {@code Written}. */
    record Write(JournalRecord.Write record) implements MirrorRequest {

        @Override
        public boolean ofSnapshots() {
            return record.change() instanceof Change.Snapshot;
        }
    }

    /** Make everything up to seq {@code through} durable. */
    record Flush(long id, long through) implements MirrorRequest {}

    /** The mirror is a member of the activated set; it is suspect no longer. */
    record Member(Roster roster) implements MirrorRequest {}

    /** Read blocks. */
    record Read(long id, BlockRange range) implements MirrorRequest {}

    /** The kinds of blocks, for block status. */
    record Survey(long id, BlockRange range) implements MirrorRequest {}

    /** Which blocks changed after seq {@code after}. */
    record ListChanged(long id, long after) implements MirrorRequest {}

    /** Some changes again, for rolling others forward. */
    record ReadTail(long id, long from, long to) implements MirrorRequest {}

    /** Blocks as they are, for copying. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record ReadImage(long id, int page, long[] mask) implements MirrorRequest {}

    /**
     * Begin a resync: {@code last} becomes {@code start}, {@code stale} is to be copied, and the
     * extent's snapshots are {@code cuts}, or those that the mirror has.
     */
    record StartResync(long id, Position start, BlockSet stale, Optional<List<Cut>> cuts)
            implements MirrorRequest {

        /** Copies the list. */
        public StartResync {
            cuts = cuts.map(List::copyOf);
        }

        /** With the snapshots that the mirror has. */
        public StartResync(long id, Position start, BlockSet stale) {
            this(id, start, stale, Optional.empty());
        }

        @Override
        public boolean ofSnapshots() {
            return cuts.isPresent();
        }
    }

    /** Which snapshots the mirror has. */
    record ListCuts(long id) implements MirrorRequest {

        @Override
        public boolean ofSnapshots() {
            return true;
        }
    }

    /**
     * Read blocks as a snapshot has them. Belongs to no session: what it reads never changes, so
     * whoever knows the snapshot may ask, and no coordinator is needed.
     */
    record ReadAsOf(long id, Cut cut, BlockRange range) implements MirrorRequest {

        @Override
        public boolean ofSnapshots() {
            return true;
        }
    }

    /** The kinds of blocks as a snapshot has them; as {@code ReadAsOf}. */
    record SurveyAsOf(long id, Cut cut, BlockRange range) implements MirrorRequest {

        @Override
        public boolean ofSnapshots() {
            return true;
        }
    }

    /**
     * The kinds of the blocks that changed after a seq, as a snapshot has them; the others are
     * {@code ABSENT}. It belongs to no session either.
     */
    record ListSince(long id, Cut cut, long after, BlockRange range) implements MirrorRequest {

        @Override
        public boolean ofSnapshots() {
            return true;
        }
    }

    /** Blocks from an in-sync mirror. */
    record CopyPage(long id, PageImage image) implements MirrorRequest {}

    /** Everything is here: become durable up to seq {@code through} and unsuspect. */
    record JoinReady(long id, long through) implements MirrorRequest {}

    /** A good copy of a bad block. */
    record Repair(long block, long seq, Payload payload) implements MirrorRequest {}
}
