package io.ashlar.dataplane.net.wire;

import io.ashlar.common.block.Checksum;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Reassembles frames from a byte stream that may be split anywhere. Each byte is copied once: a
 * payload goes from the receive buffer directly into the array that is passed on. Holds at most one
 * body and one payload. Not thread-safe.
 */
public final class FrameReader {

    /** Receives the frames. */
    public interface Sink {

        /**
         * Checks a header before anything is allocated for its frame.
         *
         * @throws StorageException to refuse the frame and close the link
         */
        void admit(FrameHeader header);

        /** Handles a complete frame. {@code body} is valid only during the call. */
        void frame(FrameHeader header, BodyReader body);

        /** Returns whether the reader should continue. */
        boolean reading();
    }

    private enum Part {
        HEADER,
        BODY,
        PAYLOAD
    }

    private static final int USUAL_BODY_BYTES = 8192;
    private static final byte[] NOTHING = new byte[0];

    private final ByteBuffer head =
            ByteBuffer.allocate(FrameHeader.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private final byte[] usualBody = new byte[USUAL_BODY_BYTES];
    private int version;

    /** Whether the next frame is the first since the version was agreed. */
    private boolean first;

    private Part part = Part.HEADER;
    private int filled;
    private FrameHeader header = FrameHeader.NONE;
    private byte[] body = NOTHING;
    private byte[] payload = NOTHING;

    public FrameReader(int version) {
        this.version = version;
    }

    /**
     * Sets the version that later frames must have. As an exception, the next frame may be a {@code
     * REFUSAL} in the version of the hello frames, because the other side may have refused the link
     * before or on receiving the {@code WELCOME}.
     */
    public void expect(int agreed) {
        version = agreed;
        first = true;
    }

    /**
     * Consumes {@code in} until it is empty or the sink stops reading.
     *
     * @throws StorageException if the stream is invalid
     */
    public void read(ByteBuf in, Sink sink) {
        while (sink.reading() && step(in, sink)) {}
    }

    private boolean step(ByteBuf in, Sink sink) {
        return switch (part) {
            case HEADER -> {
                if (!fill(in, head.array(), FrameHeader.BYTES)) {
                    yield false;
                }
                boolean refusal = first && FrameHeader.isRefusal(head);
                first = false;
                header = FrameHeader.parse(head, refusal ? Hello.FRAME_VERSION : version);
                sink.admit(header);
                body =
                        header.bodyBytes() <= USUAL_BODY_BYTES
                                ? usualBody
                                : new byte[header.bodyBytes()];
                yield advance(Part.BODY);
            }
            case BODY -> {
                if (!fill(in, body, header.bodyBytes())) {
                    yield false;
                }
                if (Checksum.of(body, 0, header.bodyBytes()) != header.bodyChecksum()) {
                    throw new StorageException(
                            ErrorCode.CORRUPT, "body of " + header.type() + " fails its checksum");
                }
                payload = header.payloadBytes() == 0 ? NOTHING : new byte[header.payloadBytes()];
                yield advance(Part.PAYLOAD);
            }
            case PAYLOAD -> {
                if (!fill(in, payload, header.payloadBytes())) {
                    yield false;
                }
                BodyReader whole = new BodyReader(body, header.bodyBytes(), payload);
                body = NOTHING;
                payload = NOTHING;
                advance(Part.HEADER);
                sink.frame(header, whole);
                yield true;
            }
        };
    }

    private boolean advance(Part next) {
        part = next;
        filled = 0;
        return true;
    }

    private boolean fill(ByteBuf in, byte[] target, int length) {
        int count = Math.min(in.readableBytes(), length - filled);
        in.readBytes(target, filled, count);
        filled += count;
        return filled == length;
    }
}
