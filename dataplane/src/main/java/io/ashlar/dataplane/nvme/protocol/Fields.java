package io.ashlar.dataplane.nvme.protocol;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** A structure of little-endian fields at fixed offsets. */
public final class Fields {

    private static final VarHandle SHORT = view(short[].class);
    private static final VarHandle INT = view(int[].class);
    private static final VarHandle LONG = view(long[].class);

    private final byte[] bytes;

    public Fields(byte[] bytes) {
        this.bytes = bytes;
    }

    public Fields(int size) {
        this(new byte[size]);
    }

    private static VarHandle view(Class<?> type) {
        return MethodHandles.byteArrayViewVarHandle(type, ByteOrder.LITTLE_ENDIAN);
    }

    public byte[] bytes() {
        return bytes;
    }

    public int u8(int at) {
        return bytes[at] & 0xff;
    }

    public int u16(int at) {
        return (short) SHORT.get(bytes, at) & 0xffff;
    }

    public long u32(int at) {
        return (int) INT.get(bytes, at) & 0xffff_ffffL;
    }

    long u64(int at) {
        return (long) LONG.get(bytes, at);
    }

    public Fields u8(int at, int value) {
        bytes[at] = (byte) value;
        return this;
    }

    public Fields u16(int at, int value) {
        SHORT.set(bytes, at, (short) value);
        return this;
    }

    public Fields u32(int at, long value) {
        INT.set(bytes, at, (int) value);
        return this;
    }

    Fields u64(int at, long value) {
        LONG.set(bytes, at, value);
        return this;
    }

    public Fields put(int at, byte[] value) {
        System.arraycopy(value, 0, bytes, at, value.length);
        return this;
    }

    /** Reads a UUID, which is big-endian. */
    UUID uuid(int at) {
        return new UUID(Long.reverseBytes(u64(at)), Long.reverseBytes(u64(at + Long.BYTES)));
    }

    Fields uuid(int at, UUID value) {
        return u64(at, Long.reverseBytes(value.getMostSignificantBits()))
                .u64(at + Long.BYTES, Long.reverseBytes(value.getLeastSignificantBits()));
    }

    /** Reads UTF-8 text up to its first zero byte, or up to the end of its field. */
    String text(int at, int size) {
        int length = 0;
        while (length < size && bytes[at + length] != 0) {
            length++;
        }
        return new String(bytes, at, length, StandardCharsets.UTF_8);
    }

    /** Writes text that is followed by zero bytes. */
    Fields text(int at, String text) {
        return put(at, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes ASCII text, truncated or padded with spaces to the size of its field. */
    Fields padded(int at, int size, String text) {
        return text(at, (text + " ".repeat(size)).substring(0, size));
    }
}
