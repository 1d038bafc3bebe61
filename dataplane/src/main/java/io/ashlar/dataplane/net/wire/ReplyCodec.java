package io.ashlar.dataplane.net.wire;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.ZeroRun;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import java.util.List;

/** Encodes and decodes the replies of mirrors (wire.md, "Replies"). */
final class ReplyCodec {

    private static final int MAX_MESSAGE_CHARS = 1000;

    private ReplyCodec() {}

    static void encode(FromMirror from, FrameWriter out) {
        switch (from.reply()) {
            case MirrorReply.Written(long through, long roomBytes) ->
                    begin(out, from, FrameType.WRITTEN, through).i64(roomBytes);
            case MirrorReply.Blocks(long id, Payload payload) ->
                    begin(out, from, FrameType.BLOCKS, id).payload(payload);
            case MirrorReply.Promised(long id, long roomBytes) ->
                    begin(out, from, FrameType.PROMISED, id).i64(roomBytes);
            case MirrorReply.Flushed(long id) -> begin(out, from, FrameType.FLUSHED, id);
            case MirrorReply.Fenced(
                            Position last,
                            boolean suspect,
                            BlockSet stale,
                            long floor,
                            long roomBytes) -> {
                begin(out, from, FrameType.FENCED, 0).i64(last.epoch()).i64(last.seq());
                out.i64(floor).i64(roomBytes).u8(suspect ? 1 : 0).zeros(7);
                BlockSetCodec.put(out, stale);
            }
            case MirrorReply.Refused(long accepted) ->
                    begin(out, from, FrameType.REFUSED, 0).i64(accepted);
            case MirrorReply.Corrupt(long id, long[] bad, long[] seqs) ->
                    begin(out, from, FrameType.CORRUPT, id).i32(bad.length).i64s(bad).i64s(seqs);
            case MirrorReply.Runs(long id, BlockRuns runs) ->
                    BlockRunsCodec.put(begin(out, from, FrameType.RUNS, id), runs);
            case MirrorReply.Changed(long id, BlockSet blocks) ->
                    BlockSetCodec.put(begin(out, from, FrameType.CHANGED, id), blocks);
            case MirrorReply.Cuts(long id, List<Cut> cuts, long nextBytes) ->
                    SnapshotPointCodec.put(
                            begin(out, from, FrameType.CUTS, id).i64(nextBytes), cuts);
            case MirrorReply.Absent(long id, ErrorCode code, String message) ->
                    putFailure(begin(out, from, FrameType.ABSENT, id), code, message);
            case MirrorReply.Tail(long id, List<JournalRecord.Write> records) ->
                    RecordCodec.putTail(begin(out, from, FrameType.TAIL, id), records);
            case MirrorReply.Image(long id, PageImage image) ->
                    PageImageCodec.put(begin(out, from, FrameType.IMAGE, id), image);
            case MirrorReply.Zeros(long id, List<ZeroRun> runs) -> {
                begin(out, from, FrameType.ZEROS, id);
                runs.forEach(run -> ZeroRunCodec.put(out, run));
            }
            case MirrorReply.Copied(long id) -> begin(out, from, FrameType.COPIED, id);
            case MirrorReply.Ready(long id) -> begin(out, from, FrameType.READY, id);
            case MirrorReply.Failed(ErrorCode code, String message) ->
                    putFailure(begin(out, from, FrameType.FAILED, 0), code, message);
        }
    }

    private static FrameWriter begin(FrameWriter out, FromMirror from, FrameType type, long id) {
        out.begin(type, from.mirror().value(), from.epoch(), from.conn(), id);
        return out;
    }

    static FromMirror decode(FrameHeader header, BodyReader body) {
        MirrorReply reply = take(header, body);
        return new FromMirror(new MirrorId(header.mirror()), header.epoch(), header.conn(), reply);
    }

    private static MirrorReply take(FrameHeader header, BodyReader body) {
        long id = header.id();
        return switch (header.type()) {
            case FENCED -> takeFenced(body);
            case REFUSED -> new MirrorReply.Refused(body.i64());
            case PROMISED -> new MirrorReply.Promised(id, body.i64());
            case WRITTEN -> new MirrorReply.Written(id, body.i64());
            case FLUSHED -> new MirrorReply.Flushed(id);
            case BLOCKS -> new MirrorReply.Blocks(id, body.payload(body.blocksLeft()));
            case CORRUPT -> takeCorrupt(id, body);
            case RUNS -> new MirrorReply.Runs(id, BlockRunsCodec.take(body));
            case CHANGED -> new MirrorReply.Changed(id, BlockSetCodec.take(body));
            case TAIL -> new MirrorReply.Tail(id, RecordCodec.takeTail(body));
            case IMAGE -> new MirrorReply.Image(id, PageImageCodec.take(body));
            case ZEROS -> new MirrorReply.Zeros(id, ZeroRunCodec.takeAll(body));
            case COPIED -> new MirrorReply.Copied(id);
            case READY -> new MirrorReply.Ready(id);
            case FAILED -> new MirrorReply.Failed(takeCode(body), body.text());
            case CUTS -> {
                long nextBytes = body.i64();
                yield new MirrorReply.Cuts(id, SnapshotPointCodec.take(body), nextBytes);
            }
            case ABSENT -> new MirrorReply.Absent(id, takeCode(body), body.text());
            default -> throw new IllegalArgumentException("not a reply");
        };
    }

    private static MirrorReply takeFenced(BodyReader body) {
        Position last = new Position(body.i64(), body.i64());
        long floor = body.i64();
        long roomBytes = body.i64();
        boolean suspect = body.bool();
        body.zeros(7);
        return new MirrorReply.Fenced(last, suspect, BlockSetCodec.take(body), floor, roomBytes);
    }

    private static MirrorReply takeCorrupt(long id, BodyReader body) {
        int count = body.count(2 * Long.BYTES);
        return new MirrorReply.Corrupt(id, body.i64s(count), body.i64s(count));
    }

    /** Writes an error code and a message, which is truncated if it is too long. */
    static void putFailure(FrameWriter out, ErrorCode code, String message) {
        String cut = message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS));
        out.u16(code.number()).text(cut, 4 * MAX_MESSAGE_CHARS);
    }

    static ErrorCode takeCode(BodyReader body) {
        return ErrorCode.ofNumber(body.u16());
    }
}
