package io.ashlar.dataplane.net.wire;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.message.FromHolder;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.message.ToPeer;
import java.nio.BufferUnderflowException;
import java.util.function.BiFunction;

/**
 * Encodes and decodes messages, one per frame, and defines the wire version and frame limits. Links
 * encode directly into their send buffers.
 */
public final class WireCodec {

    /** The wire version of this release, and of the previous one. */
    public static final int VERSION = 8;

    /** The most blocks that one message carries or asks to read (1 MiB). */
    public static final int MAX_BLOCKS = 256;

    /** The most blocks in one block status request (a default extent, 16 GiB). */
    public static final int MAX_SURVEY_BLOCKS = 1 << 22;

    private WireCodec() {}

    public static void put(ToPeer message, FrameWriter out) {
        switch (message) {
            case ToMirror to -> RequestCodec.encode(to, out);
            case ToHolder to -> ForwardRequestCodec.encode(to, out);
        }
    }

    public static void put(FromPeer message, FrameWriter out) {
        switch (message) {
            case FromMirror from -> ReplyCodec.encode(from, out);
            case FromHolder from -> ForwardReplyCodec.encode(from, out);
        }
    }

    public static ToPeer takeRequest(FrameHeader header, BodyReader body) {
        return header.type().forwards()
                ? ForwardRequestCodec.decode(header, body)
                : RequestCodec.decode(header, body);
    }

    public static FromPeer takeReply(FrameHeader header, BodyReader body) {
        return header.type().forwards()
                ? ForwardReplyCodec.decode(header, body)
                : ReplyCodec.decode(header, body);
    }

    /**
     * Decodes a whole frame. A body with a valid checksum but invalid content fails with {@code
     * INVALID}.
     */
    public static <M> M decode(
            FrameHeader header, BodyReader body, BiFunction<FrameHeader, BodyReader, M> codec) {
        try {
            M message = codec.apply(header, body);
            body.end();
            return message;
        } catch (BufferUnderflowException | IllegalArgumentException | ArithmeticException e) {
            throw new StorageException(
                    ErrorCode.INVALID, "malformed " + header.type() + ": " + e.getMessage(), e);
        }
    }
}
