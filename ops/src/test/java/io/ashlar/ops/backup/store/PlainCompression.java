package io.ashlar.ops.backup.store;

import io.ashlar.common.objects.Compression;
import java.util.Arrays;

/** Leaves bytes as they are. */
final class PlainCompression implements Compression {

    @Override
    public byte[] compress(byte[] bytes) {
        return bytes.clone();
    }

    @Override
    public byte[] decompress(byte[] compressed, int from, int size) {
        if (compressed.length - from != size) {
            throw new IllegalArgumentException("of another size");
        }
        return Arrays.copyOfRange(compressed, from, compressed.length);
    }
}
