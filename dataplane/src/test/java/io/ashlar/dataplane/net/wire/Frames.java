package io.ashlar.dataplane.net.wire;

import io.ashlar.common.block.Checksum;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.Side;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes frames as arrays, and decodes streams that are split into pieces. */
public final class Frames {

    private Frames() {}

    /** The frame of a message, a hello, a refusal, or a sign of life, which is its type. */
    public static byte[] of(Object content, FrameType greeting) {
        return of(Hello.FRAME_VERSION, content, greeting);
    }

    /** The same; messages in this version. */
    public static byte[] of(int version, Object content, FrameType greeting) {
        return switch (content) {
            case ToPeer to -> {
                FrameWriter out = new FrameWriter(version);
                WireCodec.put(to, out);
                yield bytes(out);
            }
            case FromPeer from -> {
                FrameWriter out = new FrameWriter(version);
                WireCodec.put(from, out);
                yield bytes(out);
            }
            case Hello hello -> {
                FrameWriter out = new FrameWriter(Hello.FRAME_VERSION);
                hello.encode(greeting, out);
                yield bytes(out);
            }
            case Refusal refusal -> {
                FrameWriter out = new FrameWriter(Hello.FRAME_VERSION);
                refusal.encode(out);
                yield bytes(out);
            }
            case FrameType sign -> {
                FrameWriter out = new FrameWriter(version);
                out.begin(sign, 0, 0, 0, 0);
                yield bytes(out);
            }
            default -> throw new IllegalArgumentException("no frame for " + content);
        };
    }

    /** The frame of a message in the current version. */
    public static byte[] encode(Object message) {
        return of(WireCodec.VERSION, message, FrameType.HELLO);
    }

    /** The request in exactly one frame of the current version. */
    public static ToPeer decodeRequest(byte[] frame) {
        return only(frame, ToPeer.class);
    }

    /** The reply in exactly one frame of the current version. */
    public static FromPeer decodeReply(byte[] frame) {
        return only(frame, FromPeer.class);
    }

    private static <M> M only(byte[] frame, Class<M> type) {
        List<Object> contents = decode(WireCodec.VERSION, frame);
        if (contents.size() != 1
                || !type.isInstance(contents.getFirst())
                || frame.length != length(frame)) {
            throw new StorageException(
                    ErrorCode.INVALID, "not exactly one frame of that direction");
        }
        return type.cast(contents.getFirst());
    }

    private static int length(byte[] frame) {
        ByteBuffer header = ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN);
        return FrameHeader.BYTES + header.getInt(40) + header.getInt(44);
    }

    private static byte[] bytes(FrameWriter out) {
        byte[] frame = new byte[out.length()];
        out.seal().moveTo(Unpooled.wrappedBuffer(frame).clear());
        return frame;
    }

    /** Makes the header's checksum right again after a change to the header. */
    public static byte[] reseal(byte[] frame) {
        ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN).putInt(60, Checksum.of(frame, 0, 60));
        return frame;
    }

    /** Makes both checksums right again after a change to the body. */
    static byte[] resealBody(byte[] frame, int bodyBytes) {
        ByteBuffer.wrap(frame)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(48, Checksum.of(frame, 64, bodyBytes));
        return reseal(frame);
    }

    /** What a stream of version 1 holds, as it comes in these pieces. */
    public static List<Object> decode(byte[]... pieces) {
        return decode(Hello.FRAME_VERSION, pieces);
    }

    /** What a stream holds, as it comes in these pieces. */
    public static List<Object> decode(int version, byte[]... pieces) {
        Collecting sink = new Collecting();
        FrameReader reader = new FrameReader(version);
        for (byte[] piece : pieces) {
            ByteBuf in = Unpooled.wrappedBuffer(piece);
            reader.read(in, sink);
            if (in.isReadable()) {
                throw new AssertionError("bytes were left: " + in);
            }
        }
        return sink.contents;
    }

    private static final class Collecting implements FrameReader.Sink {

        private final List<Object> contents = new ArrayList<>();

        @Override
        public void admit(FrameHeader header) {}

        @Override
        public void frame(FrameHeader header, BodyReader body) {
            contents.add(content(header, body));
        }

        private static Object content(FrameHeader header, BodyReader body) {
            Optional<Object> link =
                    switch (header.type()) {
                        case HELLO, WELCOME ->
                                Optional.of(WireCodec.decode(header, body, Hello::decode));
                        case REFUSAL ->
                                Optional.of(WireCodec.decode(header, body, Refusal::decode));
                        case PING, PONG -> {
                            body.end();
                            yield Optional.of(header.type());
                        }
                        default -> Optional.empty();
                    };
            return link.orElseGet(() ->
                    header.type().isRequest()
                            ? Side.ACCEPTING.decode(header, body)
                            : Side.CONNECTING.decode(header, body));
        }

        @Override
        public boolean reading() {
            return true;
        }
    }
}
