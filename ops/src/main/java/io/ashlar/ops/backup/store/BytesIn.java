package io.ashlar.ops.backup.store;

import java.nio.charset.StandardCharsets;

/** Decodes the numbers and strings that {@link BytesOut} encodes. */
final class BytesIn {

    private final byte[] bytes;
    private int at;

    BytesIn(byte[] bytes) {
        this.bytes = bytes;
    }

    int number() {
        int value = 0;
        int shift = 0;
        while (bytes[at] < 0) {
            value |= (bytes[at++] & 0x7f) << shift;
            shift += 7;
        }
        return value | bytes[at++] << shift;
    }

    boolean hasMore() {
        return at < bytes.length;
    }

    /**
     * Reads a string. It is interned, because the maps of a large volume repeat the same pack names
     * many times.
     */
    String text() {
        int length = number();
        at += length;
        return new String(bytes, at - length, length, StandardCharsets.UTF_8).intern();
    }
}
