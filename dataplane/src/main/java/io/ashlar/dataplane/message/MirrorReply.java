package io.ashlar.dataplane.message;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import java.util.List;

/** A message from a mirror to its coordinator, or to a snapshot reader. */
public sealed interface MirrorReply {

    /**
     * The reply to {@code Fence}: the session is open.
     *
     * @param last the position of the newest change
     * @param suspect whether the mirror may have lost unflushed data
     * @param stale the blocks that an unfinished resync has yet to copy
     * @param floor the highest seq that the mirror knows to be committed
     * @param roomBytes the free space of its device
     */
    record Fenced(Position last, boolean suspect, BlockSet stale, long floor, long roomBytes)
            implements MirrorReply {}

    /**
     * The mirror has accepted or is about to accept a higher epoch, or it accepted this epoch from
     * another lease holder. The recipient must step down.
     */
    record Refused(long accepted) implements MirrorReply {}

    /** The reply to {@code Ask}: grants a read lease and reports the device's free space. */
    record Promised(long id, long roomBytes) implements MirrorReply {}

    /** Every change up to {@code through} is appended. Also reports the remaining free space. */
    record Written(long through, long roomBytes) implements MirrorReply {}

    /** The reply to {@code Flush}. */
    record Flushed(long id) implements MirrorReply {}

    /** The reply to {@code Read} and {@code ReadAsOf}. */
    record Blocks(long id, Payload payload) implements MirrorReply {}

    /**
     * These blocks fail their checksum on this mirror. It answers {@code Read} or {@code
     * ReadImage}, or, with the id {@link #UNASKED}, reports the result of a scrub.
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Corrupt(long id, long[] bad, long[] seqs) implements MirrorReply {

        /** The id of an unsolicited report. No request uses it. */
        public static final long UNASKED = 0;
    }

    /** The reply to a block status query: one {@code PageImage} kind per block. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Kinds(long id, byte[] kinds) implements MirrorReply {}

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

    /** The reply to {@code ReadTail}. */
    record Tail(long id, List<JournalRecord.Write> records) implements MirrorReply {}

    /** The reply to {@code ReadImage}. */
    record Image(long id, PageImage image) implements MirrorReply {}

    /** The reply to {@code StartResync} and {@code CopyPage}: the record is appended. */
    record Copied(long id) implements MirrorReply {}

    /** The reply to {@code JoinReady}. */
    record Ready(long id) implements MirrorReply {}

    /**
     * The session has ended. The code is {@code NOT_FOUND} if the mirror does not exist here,
     * {@code NO_SPACE} or {@code IO} for a device error, and {@code INVALID} for a gap or a request
     * out of order.
     */
    record Failed(ErrorCode code, String message) implements MirrorReply {}
}
