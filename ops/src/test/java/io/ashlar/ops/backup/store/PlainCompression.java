package io.ashlar.ops.backup.store;

import io.ashlar.common.objects.Compression;
import java.nio.ByteBuffer;

/** Leaves bytes as they are. */
final class PlainCompression implements Compression {

    @Override
    public ByteBuffer compress(byte[] bytes) {
        return ByteBuffer.wrap(bytes.clone());
    }

    @Override
    public byte[] decompress(ByteBuffer compressed, int size) {
        if (compressed.remaining() != size) {
            throw new IllegalArgumentException("of another size");
        }
        byte[] bytes = new byte[size];
        compressed.get(bytes);
        return bytes;
    }
}
