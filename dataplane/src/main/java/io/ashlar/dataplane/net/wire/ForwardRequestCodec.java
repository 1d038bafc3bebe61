package io.ashlar.dataplane.net.wire;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.message.ForwardRequest;
import io.ashlar.dataplane.message.RaggedBytes;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.volume.HostIdentity;
import io.ashlar.dataplane.volume.HostLosses;
import java.util.Optional;
import java.util.UUID;

/** Encodes and decodes forwarded client requests (wire.md, "Forwarding"). */
final class ForwardRequestCodec {

    private ForwardRequestCodec() {}

    static void encode(ToHolder to, FrameWriter out) {
        encode(to, to.request(), out);
    }

    private static void encode(ToHolder to, ForwardRequest request, FrameWriter out) {
        switch (request) {
            case ForwardRequest.Claimed(long claim, ForwardRequest change) -> {
                encode(to, change, out);
                out.i64(claim);
            }
            case ForwardRequest.AddPath add -> {
                LabelCodec.putUuid(
                        begin(out, to, FrameType.FORWARD_ADD_PATH, add.path()), add.host().id());
                out.i64(add.losses().due()).i64(add.losses().told());
                out.u8(add.claimIfFree() ? 1 : 0).zeros(7);
                add.host().name().ifPresent(name -> LabelCodec.putUuid(out, name));
            }
            case ForwardRequest.RemovePath(long path) ->
                    begin(out, to, FrameType.FORWARD_REMOVE_PATH, path);
            case ForwardRequest.Claim(long path) -> begin(out, to, FrameType.FORWARD_CLAIM, path);
            case ForwardRequest.LossTold(long path, long loss) ->
                    begin(out, to, FrameType.FORWARD_LOSS_TOLD, path).i64(loss);
            case ForwardRequest.Open() -> begin(out, to, FrameType.FORWARD_OPEN, 0);
            case ForwardRequest.Leave() -> begin(out, to, FrameType.FORWARD_LEAVE, 0);
            case ForwardRequest.Arrive(long id) -> begin(out, to, FrameType.FORWARD_ARRIVE, id);
            case ForwardRequest.Counted() -> begin(out, to, FrameType.FORWARD_COUNTED, 0);
            case ForwardRequest.Read(long id, long offset, int length) ->
                    begin(out, to, FrameType.FORWARD_READ, id)
                            .i64(offset)
                            .i32(checkReadable(length))
                            .zeros(4);
            case ForwardRequest.Write(long id, RaggedBytes bytes, boolean fua) ->
                    UnalignedBytesCodec.put(
                            begin(out, to, FrameType.FORWARD_WRITE, id), bytes, fua);
            case ForwardRequest.Zero(
                            long id,
                            long offset,
                            long length,
                            boolean mayTrim,
                            boolean fua) -> {
                begin(out, to, FrameType.FORWARD_ZERO, id);
                putRange(out, offset, length).u8(mayTrim ? 1 : 0).u8(fua ? 1 : 0).zeros(6);
            }
            case ForwardRequest.Trim(long id, long offset, long length, boolean fua) -> {
                begin(out, to, FrameType.FORWARD_TRIM, id);
                putRange(out, offset, length).u8(fua ? 1 : 0).zeros(7);
            }
            case ForwardRequest.Flush(long id) -> begin(out, to, FrameType.FORWARD_FLUSH, id);
            case ForwardRequest.Survey(long id, long offset, long length) ->
                    putRange(begin(out, to, FrameType.FORWARD_SURVEY, id), offset, length);
        }
    }

    private static FrameWriter begin(FrameWriter out, ToHolder to, FrameType type, long id) {
        out.begin(type, to.volume().value(), to.epoch(), to.session(), id);
        return out;
    }

    private static FrameWriter putRange(FrameWriter out, long offset, long length) {
        return out.i64(offset).i64(length);
    }

    static ToHolder decode(FrameHeader header, BodyReader body) {
        ForwardRequest request = take(header, body);
        if (body.hasMore()) {
            request = new ForwardRequest.Claimed(body.i64(), request);
        }
        return new ToHolder(new VolumeId(header.mirror()), header.epoch(), header.conn(), request);
    }

    private static ForwardRequest take(FrameHeader header, BodyReader body) {
        long id = header.id();
        return switch (header.type()) {
            case FORWARD_OPEN -> new ForwardRequest.Open();
            case FORWARD_LEAVE -> new ForwardRequest.Leave();
            case FORWARD_ARRIVE -> new ForwardRequest.Arrive(id);
            case FORWARD_COUNTED -> new ForwardRequest.Counted();
            case FORWARD_READ -> takeRead(id, body);
            case FORWARD_WRITE -> {
                UnalignedBytesCodec.Flagged write = UnalignedBytesCodec.take(body);
                yield new ForwardRequest.Write(id, write.bytes(), write.flag());
            }
            case FORWARD_ZERO -> takeZero(id, body);
            case FORWARD_TRIM -> takeTrim(id, body);
            case FORWARD_FLUSH -> new ForwardRequest.Flush(id);
            case FORWARD_SURVEY ->
                    new ForwardRequest.Survey(id, takeOffset(body), takeLength(body));
            case FORWARD_ADD_PATH -> takeAddPath(id, body);
            case FORWARD_REMOVE_PATH -> new ForwardRequest.RemovePath(id);
            case FORWARD_CLAIM -> new ForwardRequest.Claim(id);
            case FORWARD_LOSS_TOLD -> new ForwardRequest.LossTold(id, body.i64());
            default -> throw new IllegalArgumentException("not a forwarded request");
        };
    }

    private static ForwardRequest takeAddPath(long path, BodyReader body) {
        UUID id = LabelCodec.takeUuid(body);
        HostLosses losses = new HostLosses(body.i64(), body.i64());
        boolean claimIfFree = body.bool();
        body.zeros(7);
        Optional<UUID> name =
                body.hasMore() ? Optional.of(LabelCodec.takeUuid(body)) : Optional.empty();
        return new ForwardRequest.AddPath(path, new HostIdentity(id, name), claimIfFree, losses);
    }

    private static ForwardRequest takeRead(long id, BodyReader body) {
        long offset = takeOffset(body);
        int length = checkReadable(body.i32());
        body.zeros(4);
        return new ForwardRequest.Read(id, offset, length);
    }

    private static ForwardRequest takeZero(long id, BodyReader body) {
        long offset = takeOffset(body);
        long length = takeLength(body);
        boolean mayTrim = body.bool();
        boolean fua = body.bool();
        body.zeros(6);
        return new ForwardRequest.Zero(id, offset, length, mayTrim, fua);
    }

    private static ForwardRequest takeTrim(long id, BodyReader body) {
        long offset = takeOffset(body);
        long length = atLeast(0, body.i64());
        boolean fua = body.bool();
        body.zeros(7);
        return new ForwardRequest.Trim(id, offset, length, fua);
    }

    private static long takeOffset(BodyReader body) {
        return atLeast(0, body.i64());
    }

    private static long takeLength(BodyReader body) {
        return atLeast(1, body.i64());
    }

    private static long atLeast(long least, long value) {
        if (value < least) {
            throw new IllegalArgumentException(value + " bytes");
        }
        return value;
    }

    /** Checks that the reply to a read fits in one frame. */
    private static int checkReadable(int length) {
        if (length < 1 || length > WireCodec.MAX_BLOCKS * Blocks.SIZE) {
            throw new IllegalArgumentException("a read of " + length + " bytes");
        }
        return length;
    }
}
