package io.ashlar.stores;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.ashlar.common.objects.Compression;

/** Compresses backup data with Zstandard at its default level. */
public final class ZstdCompression implements Compression {

    /** For {@link java.util.ServiceLoader}. */
    public ZstdCompression() {}

    @Override
    public byte[] compress(byte[] bytes) {
        return Zstd.compress(bytes);
    }

    @Override
    public byte[] decompress(byte[] compressed, int from, int size) {
        byte[] bytes = new byte[size];
        try {
            long length =
                    Zstd.decompressByteArray(
                            bytes, 0, size, compressed, from, compressed.length - from);
            if (length == size) {
                return bytes;
            }
        } catch (ZstdException e) {
            throw new IllegalArgumentException("no zstd frame", e);
        }
        throw new IllegalArgumentException("a zstd frame of another size");
    }
}
