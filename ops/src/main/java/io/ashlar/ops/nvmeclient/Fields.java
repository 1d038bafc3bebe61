package io.ashlar.ops.nvmeclient;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** Reads and checks the fields of NVMe's little-endian structures. */
final class Fields {

    private Fields() {}

    static ByteBuffer of(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    static int u8(ByteBuffer fields, int offset) {
        return Byte.toUnsignedInt(fields.get(offset));
    }

    static int u16(ByteBuffer fields, int offset) {
        return Short.toUnsignedInt(fields.getShort(offset));
    }

    /** Reads a string that is terminated with a zero or padded with spaces. */
    static String text(ByteBuffer fields, int offset, int size) {
        int length = 0;
        while (length < size && fields.get(offset + length) != 0) {
            length++;
        }
        return StandardCharsets.UTF_8
                .decode(fields.slice(offset, length))
                .toString()
                .stripTrailing();
    }

    /** Throws a {@link #violation} unless the condition holds. */
    static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw violation(otherwise);
        }
    }

    static StorageException violation(String what) {
        return new StorageException(ErrorCode.IO, "the target violates the protocol: " + what);
    }
}
