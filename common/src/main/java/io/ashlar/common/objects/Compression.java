package io.ashlar.common.objects;

/** Compresses and decompresses data. It is loaded with {@code ServiceLoader}. Thread-safe. */
public interface Compression {

    /** Returns the compressed form of these bytes. */
    byte[] compress(byte[] bytes);

    /**
     * Decompresses data.
     *
     * @param from the offset of the compressed data in the array
     * @param size the size of the result
     * @throws IllegalArgumentException if the data is not the output of {@link #compress} for that
     *     size
     */
    byte[] decompress(byte[] compressed, int from, int size);
}
