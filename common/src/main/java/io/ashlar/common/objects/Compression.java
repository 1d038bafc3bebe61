package io.ashlar.common.objects;

import java.nio.ByteBuffer;

/** Compresses and decompresses data. It is loaded with {@code ServiceLoader}. Thread-safe. */
public interface Compression {

    /** Returns the compressed form of these bytes, in a heap buffer. */
    ByteBuffer compress(byte[] bytes);

    /**
     * Decompresses the remaining bytes of a heap buffer.
     *
     * @param size the size of the result
     * @throws IllegalArgumentException if the data is not the output of {@link #compress} for that
     *     size
     */
    byte[] decompress(ByteBuffer compressed, int size);
}
