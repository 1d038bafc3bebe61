package io.ashlar.dataplane.net.wire;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads the fields of a frame's body, and the data blocks of the payload that follows the body.
 * Reading past the end throws {@link BufferUnderflowException}. Element counts are checked against
 * the remaining length of the body before anything is allocated.
 */
public final class BodyReader {

    private final ByteBuffer body;
    private final byte[] payload;
    private int taken;

    BodyReader(byte[] body, int length, byte[] payload) {
        this.body = ByteBuffer.wrap(body, 0, length).order(ByteOrder.LITTLE_ENDIAN);
        this.payload = payload;
    }

    int u8() {
        return body.get() & 0xFF;
    }

    int u16() {
        return body.getShort() & 0xFFFF;
    }

    int i32() {
        return body.getInt();
    }

    long i64() {
        return body.getLong();
    }

    long[] i64s(int count) {
        need(count, Long.BYTES);
        long[] values = new long[count];
        for (int i = 0; i < count; i++) {
            values[i] = body.getLong();
        }
        return values;
    }

    byte[] bytes(int count) {
        need(count, 1);
        byte[] values = new byte[count];
        body.get(values);
        return values;
    }

    /** Reads a 32-bit count of elements that take at least {@code elementBytes} bytes each. */
    int count(int elementBytes) {
        int count = body.getInt();
        need(count, elementBytes);
        return count;
    }

    private void need(int count, int elementBytes) {
        if (count < 0 || (long) count * elementBytes > body.remaining()) {
            throw new BufferUnderflowException();
        }
    }

    boolean bool() {
        int value = u8();
        if (value > 1) {
            throw new IllegalArgumentException("neither true nor false: " + value);
        }
        return value == 1;
    }

    /** Reads reserved bytes, which must be zero. */
    void zeros(int count) {
        for (int i = 0; i < count; i++) {
            if (body.get() != 0) {
                throw new IllegalArgumentException("reserved bytes not zero");
            }
        }
    }

    String text() {
        return new String(bytes(u16()), StandardCharsets.UTF_8);
    }

    boolean hasMore() {
        return body.hasRemaining();
    }

    /** Returns how many payload blocks have not been read yet. */
    int blocksLeft() {
        return (payload.length - taken) >>> Blocks.SHIFT;
    }

    /**
     * Returns the next blocks of the payload, verified against the checksums at the current
     * position in the body. A link verifies a block only here, and it verifies the same array that
     * is later stored or returned to a client.
     *
     * @throws StorageException {@code CORRUPT} if a checksum does not match
     */
    Payload payload(int blocks) {
        need(blocks, Integer.BYTES);
        if (blocks > blocksLeft()) {
            throw new BufferUnderflowException();
        }
        int[] checksums = new int[blocks];
        for (int i = 0; i < blocks; i++) {
            checksums[i] = body.getInt();
        }
        int length = blocks << Blocks.SHIFT;
        byte[] bytes =
                length == payload.length
                        ? payload
                        : Arrays.copyOfRange(payload, taken, taken + length);
        taken += length;
        Payload result = new Payload(bytes, checksums);
        int bad = result.firstCorrupt();
        if (bad >= 0) {
            throw new StorageException(
                    ErrorCode.CORRUPT, "block " + bad + " of a payload fails its checksum");
        }
        return result;
    }

    /** Checks that the body and payload were read completely. */
    void end() {
        if (body.hasRemaining() || taken != payload.length) {
            throw new IllegalArgumentException(
                    body.remaining() + " bytes and " + blocksLeft() + " blocks left over");
        }
    }
}
