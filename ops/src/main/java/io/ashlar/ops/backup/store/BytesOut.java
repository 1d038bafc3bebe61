package io.ashlar.ops.backup.store;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/** Encodes numbers as unsigned LEB128 varints, and strings as a length followed by UTF-8. */
final class BytesOut {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** Writes a number, which must not be negative. */
    void number(int value) {
        int left = value;
        while (left >= 0x80) {
            out.write((left & 0x7f) | 0x80);
            left >>>= 7;
        }
        out.write(left);
    }

    void text(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        number(bytes.length);
        out.writeBytes(bytes);
    }

    byte[] bytes() {
        return out.toByteArray();
    }
}
