package io.ashlar.dataplane.message;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.ZeroRun;
import java.util.List;

/** A message from a mirror to its coordinator, or to a snapshot reader. */
public sealed interface MirrorReply {

    /**
     * The reply to {@code Fence}: the session is open.
     *
     * @param last the position (epoch and sequence number) of the mirror's newest change
     * @param suspect whether the mirror may have lost unflushed data
     * @param stale the blocks that an unfinished resync has yet to copy
     * @param floor the highest sequence number that the mirror knows to be committed
     * @param roomBytes the free space of the mirror's device
     */
    record Fenced(Position last, boolean suspect, BlockSet stale, long floor, long roomBytes)
            implements MirrorReply {}

    /**
     * Tells a coordinator that it must step down. The mirror has accepted a higher epoch or is
     * about to, or it has accepted the same epoch from another lease holder.
     */
    record Refused(long accepted) implements MirrorReply {}

    /** The reply to {@code Ask}: grants a read lease and reports the device's free space. */
    record Promised(long id, long roomBytes) implements MirrorReply {}

    /**
     * The reply to {@code Write}: every change up to sequence number {@code through} is appended to
     * the journal. It also reports the device's remaining free space.
     */
    record Written(long through, long roomBytes) implements MirrorReply {}

    /** The reply to {@code Flush}. */
    record Flushed(long id) implements MirrorReply {}

    /** The reply to {@code Read} and {@code ReadAsOf}. */
    record Blocks(long id, Payload payload) implements MirrorReply {}

    /**
     * Reports blocks that fail their checksum on this mirror. It is either the reply to {@code
     * Read} or {@code ReadImage}, or, with the id {@link #UNASKED}, the result of a scrub.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Corrupt(long id, long[] bad, long[] seqs) implements MirrorReply {

        /** The id of an unsolicited report. No request uses it. */
        public static final long UNASKED = 0;
    }

    /** The reply to {@code ListRuns}. */
    record Runs(long id, BlockRuns runs) implements MirrorReply {}

    /** The reply to {@code ListChanged}. */
    record Changed(long id, BlockSet blocks) implements MirrorReply {}

    /**
     * The reply to {@code ListCuts}: the mirror's snapshot points.
     *
     * @param nextBytes the space that one more snapshot may take on the device
     */
    record Cuts(long id, List<Cut> cuts, long nextBytes) implements MirrorReply {

        /** Copies the list. */
        public Cuts {
            cuts = List.copyOf(cuts);
        }
    }

    /** The mirror cannot serve a snapshot read. Another mirror may be able to. */
    record Absent(long id, ErrorCode code, String message) implements MirrorReply {}

    /** The reply to {@code ListZeros}. */
    record Zeros(long id, List<ZeroRun> runs) implements MirrorReply {}

    /** The reply to {@code ReadTail}. */
    record Tail(long id, List<JournalRecord.Write> records) implements MirrorReply {}

    /** The reply to {@code ReadImage}. */
    record Image(long id, PageImage image) implements MirrorReply {}

    /**
     * The reply to {@code StartResync}, {@code CopyPage} and {@code CopyZeros}: the record is
     * appended.
     */
    record Copied(long id) implements MirrorReply {}

    /** The reply to {@code JoinReady}. */
    record Ready(long id) implements MirrorReply {}

    /**
     * Reports an error that has ended the session. The code is one of these:
     *
     * <ul>
     *   <li>{@code NOT_FOUND}: the mirror does not exist on this server.
     *   <li>{@code NO_SPACE} or {@code IO}: the device is full or has failed.
     *   <li>{@code INVALID}: a write skipped a sequence number, or a request arrived out of order.
     * </ul>
     */
    record Failed(ErrorCode code, String message) implements MirrorReply {}
}
