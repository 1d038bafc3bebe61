package io.ashlar.common.block;

/**
 * Constants for blocks. A block is 4 KiB, and is the unit in which Ashlar addresses data, computes
 * checksums and records sequence numbers.
 */
public final class Blocks {

    /** Bytes in a block. */
    public static final int SIZE = 4096;

    /** log2 of {@link #SIZE}. */
    public static final int SHIFT = 12;

    /** Blocks in a page: the unit of the device store's map (1 MiB). */
    public static final int PER_PAGE = 256;

    private Blocks() {}

    /** Returns the number of blocks needed for {@code bytes} bytes. */
    public static long covering(long bytes) {
        return (bytes + SIZE - 1) >>> SHIFT;
    }
}
