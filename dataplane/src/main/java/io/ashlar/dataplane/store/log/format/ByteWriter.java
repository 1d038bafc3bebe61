package io.ashlar.dataplane.store.log.format;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Writes little-endian fields into a growing array. */
public final class ByteWriter {

    private ByteBuffer buffer;

    ByteWriter() {
        this(256);
    }

    /** Creates a writer that avoids all copying if exactly {@code bytes} bytes are written. */
    public ByteWriter(int bytes) {
        buffer = ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    private ByteBuffer ensureCapacity(int bytes) {
        if (buffer.remaining() < bytes) {
            int capacity = Math.max(buffer.capacity() * 2, buffer.position() + bytes);
            buffer =
                    ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN).put(buffer.flip());
        }
        return buffer;
    }

    ByteWriter u8(int value) {
        ensureCapacity(1).put((byte) value);
        return this;
    }

    ByteWriter u32(int value) {
        ensureCapacity(4).putInt(value);
        return this;
    }

    ByteWriter u64(long value) {
        ensureCapacity(8).putLong(value);
        return this;
    }

    ByteWriter uuid(UUID value) {
        return u64(value.getMostSignificantBits()).u64(value.getLeastSignificantBits());
    }

    /** Writes the length as a u32, then the text in UTF-8. */
    ByteWriter text(String value) {
        return bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes the length as a u32, then the bytes. */
    ByteWriter bytes(byte[] value) {
        u32(value.length);
        ensureCapacity(value.length).put(value);
        return this;
    }

    /** Writes the remaining bytes of {@code value}. */
    public ByteWriter put(ByteBuffer value) {
        ensureCapacity(value.remaining()).put(value);
        return this;
    }

    /** Returns the written bytes. The writer must not be used afterwards. */
    public byte[] toBytes() {
        if (!buffer.hasRemaining()) {
            return buffer.array();
        }
        byte[] bytes = new byte[buffer.position()];
        buffer.duplicate().flip().get(bytes);
        return bytes;
    }

    static UUID uuid(ByteBuffer from) {
        long high = from.getLong();
        return new UUID(high, from.getLong());
    }

    static String text(ByteBuffer from) {
        return new String(bytes(from), StandardCharsets.UTF_8);
    }

    static byte[] bytes(ByteBuffer from) {
        byte[] bytes = new byte[from.getInt()];
        from.get(bytes);
        return bytes;
    }
}
