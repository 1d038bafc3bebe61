package io.ashlar.dataplane.net.wire;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.block.Payload;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds one frame at a time. The header and body go into a small reusable array. Payloads are held
 * by reference until {@link #moveTo} copies the frame into the link's send buffers. Not
 * thread-safe.
 *
 * <p>Between {@link #begin} and {@link #seal}, each field method appends to the body.
 */
public final class FrameWriter {

    private static final int USUAL_BYTES = 8192;

    private int version;
    private final List<byte[]> payloads = new ArrayList<>();
    private ByteBuffer frame = allocate(USUAL_BYTES);
    private FrameHeader header = FrameHeader.NONE;
    private int payloadBytes;
    private int moving;
    private int moved;

    public FrameWriter(int version) {
        this.version = version;
    }

    private static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Sets the version of later frames. */
    public void use(int agreed) {
        version = agreed;
    }

    /** Discards the previous frame and starts a new one. */
    public void begin(FrameType type, long mirror, long epoch, long conn, long id) {
        if (frame.capacity() > USUAL_BYTES) {
            frame = allocate(USUAL_BYTES);
        }
        payloads.clear();
        payloadBytes = 0;
        frame.clear().position(FrameHeader.BYTES);
        header = new FrameHeader(type, mirror, epoch, conn, id, 0, 0, 0);
    }

    private ByteBuffer room(int bytes) {
        if (frame.remaining() < bytes) {
            int needed = frame.position() + bytes;
            if (needed > FrameHeader.BYTES + FrameHeader.MAX_BODY_BYTES) {
                throw new IllegalArgumentException(header.type() + " is too long for a frame");
            }
            frame = allocate(Math.max(needed, 2 * frame.capacity())).put(frame.flip());
        }
        return frame;
    }

    FrameWriter u8(int value) {
        room(Byte.BYTES).put((byte) value);
        return this;
    }

    FrameWriter u16(int value) {
        room(Short.BYTES).putShort((short) value);
        return this;
    }

    FrameWriter i32(int value) {
        room(Integer.BYTES).putInt(value);
        return this;
    }

    FrameWriter i64(long value) {
        room(Long.BYTES).putLong(value);
        return this;
    }

    FrameWriter i64s(long[] values) {
        ByteBuffer to = room(values.length * Long.BYTES);
        for (long value : values) {
            to.putLong(value);
        }
        return this;
    }

    FrameWriter bytes(byte[] values) {
        room(values.length).put(values);
        return this;
    }

    FrameWriter zeros(int count) {
        for (int i = 0; i < count; i++) {
            u8(0);
        }
        return this;
    }

    /** Writes a 16-bit length and UTF-8 bytes. */
    FrameWriter text(String value, int maxBytes) {
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        if (utf8.length > maxBytes) {
            throw new IllegalArgumentException("text of " + utf8.length + " bytes: " + value);
        }
        return u16(utf8.length).bytes(utf8);
    }

    /**
     * Appends the existing checksums to the body, and the blocks to the payload. Checksums are
     * never recomputed here (protocol.md, P10).
     */
    FrameWriter payload(Payload payload) {
        payloadBytes += payload.bytes().length;
        if (payloadBytes > FrameHeader.MAX_PAYLOAD_BYTES) {
            throw new IllegalArgumentException(
                    header.type() + " with more than " + WireCodec.MAX_BLOCKS + " blocks");
        }
        ByteBuffer to = room(payload.checksums().length * Integer.BYTES);
        for (int checksum : payload.checksums()) {
            to.putInt(checksum);
        }
        payloads.add(payload.bytes());
        return this;
    }

    /** Returns how many more payload blocks fit into the frame. */
    int blocksLeft() {
        return (FrameHeader.MAX_PAYLOAD_BYTES - payloadBytes) / Blocks.SIZE;
    }

    /** Returns the type of the current frame. */
    public FrameType type() {
        return header.type();
    }

    /** Returns the length of the whole frame. Valid only before it is sealed. */
    public int length() {
        return frame.position() + payloadBytes;
    }

    /** Writes the header. Afterwards, only {@link #moveTo} may be used on this frame. */
    public FrameWriter seal() {
        int bodyBytes = frame.position() - FrameHeader.BYTES;
        new FrameHeader(
                        header.type(),
                        header.mirror(),
                        header.epoch(),
                        header.conn(),
                        header.id(),
                        bodyBytes,
                        payloadBytes,
                        Checksum.of(frame.slice(FrameHeader.BYTES, bodyBytes)))
                .put(frame, version);
        frame.flip();
        moving = 0;
        moved = 0;
        return this;
    }

    /**
     * Copies as much of the frame as fits into {@code out}. Returns true once all of it is copied.
     */
    public boolean moveTo(ByteBuf out) {
        int head = Math.min(frame.remaining(), out.writableBytes());
        out.writeBytes(frame.array(), frame.arrayOffset() + frame.position(), head);
        frame.position(frame.position() + head);
        while (moving < payloads.size() && out.isWritable()) {
            byte[] payload = payloads.get(moving);
            int length = Math.min(payload.length - moved, out.writableBytes());
            out.writeBytes(payload, moved, length);
            moved += length;
            if (moved == payload.length) {
                moving++;
                moved = 0;
            }
        }
        return !frame.hasRemaining() && moving == payloads.size();
    }
}
