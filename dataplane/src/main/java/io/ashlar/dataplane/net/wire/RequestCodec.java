package io.ashlar.dataplane.net.wire;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.journal.ZeroRun;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.Roster;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes the requests to mirrors (wire.md, "Requests"). */
final class RequestCodec {

    private RequestCodec() {}

    static void encode(ToMirror to, FrameWriter out) {
        switch (to.request()) {
            case MirrorRequest.Write(JournalRecord.Write record) ->
                    RecordCodec.put(
                            begin(out, to, FrameType.WRITE, record.position().seq()), record);
            case MirrorRequest.Read(long id, BlockRange range) ->
                    putRange(out, to, FrameType.READ, id, checkReadable(range));
            case MirrorRequest.Ask(long id, long floor) ->
                    begin(out, to, FrameType.ASK, id).i64(floor);
            case MirrorRequest.Flush(long id, long through) ->
                    begin(out, to, FrameType.FLUSH, id).i64(through);
            case MirrorRequest.Fence(DeviceId device, MirrorLabel label, boolean mayCreate) -> {
                Optional<Lineage> lineage = label.lineage();
                begin(out, to, FrameType.FENCE, 0)
                        .u8(mayCreate ? 1 : 0)
                        .u8(lineage.isPresent() ? 1 : 0)
                        .u8(lineage.filter(Lineage::knowsOriginCut).isPresent() ? 1 : 0)
                        .zeros(5);
                LabelCodec.putUuid(out, device.value());
                lineage.ifPresent(known -> LabelCodec.put(out, known));
                LabelCodec.put(out, label);
            }
            case MirrorRequest.Release _ -> begin(out, to, FrameType.RELEASE, 0);
            case MirrorRequest.Member(Roster roster) ->
                    LabelCodec.put(begin(out, to, FrameType.MEMBER, 0), roster);
            case MirrorRequest.ListChanged(long id, long after) ->
                    begin(out, to, FrameType.LIST_CHANGED, id).i64(after);
            case MirrorRequest.ReadTail(long id, long from, long through) ->
                    begin(out, to, FrameType.READ_TAIL, id).i64(from).i64(through);
            case MirrorRequest.ReadImage(long id, int page, long[] mask) ->
                    begin(out, to, FrameType.READ_IMAGE, id)
                            .i32(page)
                            .zeros(4)
                            .i64s(checkMask(mask));
            case MirrorRequest.StartResync(
                            long id,
                            Position start,
                            BlockSet stale,
                            Optional<List<Cut>> cuts) -> {
                FrameType type =
                        cuts.isPresent()
                                ? FrameType.START_RESYNC_WITH_CUTS
                                : FrameType.START_RESYNC;
                begin(out, to, type, id).i64(start.epoch()).i64(start.seq());
                cuts.ifPresent(all -> SnapshotPointCodec.put(out, all));
                BlockSetCodec.put(out, stale);
            }
            case MirrorRequest.ListRuns(long id, RunQuery query) -> {
                putRange(out, to, FrameType.LIST_RUNS, id, checkSurveyable(query.range()));
                BlockRunsCodec.putQuery(out, query);
            }
            case MirrorRequest.ListCuts(long id) -> begin(out, to, FrameType.LIST_CUTS, id);
            case MirrorRequest.ReadAsOf(long id, Cut cut, BlockRange range) -> {
                putRange(out, to, FrameType.READ_AS_OF, id, checkReadable(range));
                SnapshotPointCodec.put(out, cut);
            }
            case MirrorRequest.CopyPage(long id, PageImage image) ->
                    PageImageCodec.put(begin(out, to, FrameType.COPY_PAGE, id), image);
            case MirrorRequest.ListZeros(long id) -> begin(out, to, FrameType.LIST_ZEROS, id);
            case MirrorRequest.CopyZeros(long id, ZeroRun run) ->
                    ZeroRunCodec.put(begin(out, to, FrameType.COPY_ZEROS, id), run);
            case MirrorRequest.JoinReady(long id, long through) ->
                    begin(out, to, FrameType.JOIN_READY, id).i64(through);
            case MirrorRequest.Repair(long block, long seq, Payload payload) ->
                    begin(out, to, FrameType.REPAIR, seq).i64(block).payload(payload);
        }
    }

    private static FrameWriter begin(FrameWriter out, ToMirror to, FrameType type, long id) {
        out.begin(type, to.mirror().value(), to.epoch(), to.conn(), id);
        return out;
    }

    private static void putRange(
            FrameWriter out, ToMirror to, FrameType type, long id, BlockRange range) {
        begin(out, to, type, id).i64(range.first()).i32(range.count()).zeros(4);
    }

    static ToMirror decode(FrameHeader header, BodyReader body) {
        MirrorRequest request = take(header, body);
        return new ToMirror(new MirrorId(header.mirror()), header.epoch(), header.conn(), request);
    }

    private static MirrorRequest take(FrameHeader header, BodyReader body) {
        long id = header.id();
        return switch (header.type()) {
            case FENCE -> takeFence(body);
            case ASK -> new MirrorRequest.Ask(id, body.i64());
            case RELEASE -> new MirrorRequest.Release();
            case WRITE -> new MirrorRequest.Write(RecordCodec.take(body, id));
            case FLUSH -> new MirrorRequest.Flush(id, body.i64());
            case MEMBER -> new MirrorRequest.Member(LabelCodec.takeRoster(body));
            case READ -> new MirrorRequest.Read(id, checkReadable(takeRange(body)));
            case LIST_CHANGED -> new MirrorRequest.ListChanged(id, body.i64());
            case READ_TAIL -> new MirrorRequest.ReadTail(id, body.i64(), body.i64());
            case READ_IMAGE -> takeReadImage(id, body);
            case START_RESYNC ->
                    new MirrorRequest.StartResync(
                            id, new Position(body.i64(), body.i64()), BlockSetCodec.take(body));
            case START_RESYNC_WITH_CUTS -> takeStartWithCuts(id, body);
            case LIST_CUTS -> new MirrorRequest.ListCuts(id);
            case READ_AS_OF -> {
                BlockRange range = checkReadable(takeRange(body));
                yield new MirrorRequest.ReadAsOf(id, SnapshotPointCodec.takeOne(body), range);
            }
            case LIST_RUNS ->
                    new MirrorRequest.ListRuns(
                            id, BlockRunsCodec.takeQuery(checkSurveyable(takeRange(body)), body));
            case COPY_PAGE -> new MirrorRequest.CopyPage(id, PageImageCodec.take(body));
            case LIST_ZEROS -> new MirrorRequest.ListZeros(id);
            case COPY_ZEROS -> new MirrorRequest.CopyZeros(id, ZeroRunCodec.take(body));
            case JOIN_READY -> new MirrorRequest.JoinReady(id, body.i64());
            case REPAIR ->
                    new MirrorRequest.Repair(body.i64(), id, body.payload(body.blocksLeft()));
            default -> throw new IllegalArgumentException("not a request");
        };
    }

    private static MirrorRequest takeFence(BodyReader body) {
        boolean mayCreate = body.bool();
        boolean hasLineage = body.bool();
        boolean hasCut = body.bool();
        body.zeros(5);
        DeviceId device = new DeviceId(LabelCodec.takeUuid(body));
        Optional<Lineage> lineage =
                hasLineage ? Optional.of(LabelCodec.takeLineage(body, hasCut)) : Optional.empty();
        return new MirrorRequest.Fence(
                device, LabelCodec.take(body).withLineage(lineage), mayCreate);
    }

    private static MirrorRequest takeStartWithCuts(long id, BodyReader body) {
        Position start = new Position(body.i64(), body.i64());
        List<Cut> cuts = SnapshotPointCodec.take(body);
        return new MirrorRequest.StartResync(
                id, start, BlockSetCodec.take(body), Optional.of(cuts));
    }

    private static MirrorRequest takeReadImage(long id, BodyReader body) {
        int page = body.i32();
        body.zeros(4);
        return new MirrorRequest.ReadImage(id, page, body.i64s(PageImageCodec.MASK_WORDS));
    }

    private static BlockRange takeRange(BodyReader body) {
        BlockRange range = new BlockRange(body.i64(), body.i32());
        body.zeros(4);
        return range;
    }

    /** Checks that the reply to a read fits in one frame. */
    private static BlockRange checkReadable(BlockRange range) {
        if (range.count() > WireCodec.MAX_BLOCKS) {
            throw new IllegalArgumentException("a read of " + range.count() + " blocks");
        }
        return range;
    }

    private static BlockRange checkSurveyable(BlockRange range) {
        if (range.count() > WireCodec.MAX_SURVEY_BLOCKS) {
            throw new IllegalArgumentException("a survey of " + range.count() + " blocks");
        }
        return range;
    }

    private static long[] checkMask(long[] mask) {
        if (mask.length != PageImageCodec.MASK_WORDS) {
            throw new IllegalArgumentException("a page mask of " + mask.length + " words");
        }
        return mask;
    }
}
