package io.ashlar.common.block;

import java.util.Arrays;

/**
 * The data of whole blocks, with one CRC32C per block. Checksums are computed where the data enters
 * the system, and accompany it to the disk and back (guarantee P10 in protocol.md).
 *
 * <p>The arrays are on the heap and need no reference counting. The volume's coordinator, the
 * network connections and the storage engine share them without copying, so callers must not modify
 * an array after passing it in.
 *
 * @param bytes the data, a multiple of {@link Blocks#SIZE} in length
 * @param checksums the CRC32C of each block, in order
 */
@SuppressWarnings("ArrayRecordComponent") // identity is never compared on the I/O path
public record Payload(byte[] bytes, int[] checksums) {

    /** Checks that there is one checksum per block. */
    public Payload {
        if ((bytes.length & (Blocks.SIZE - 1)) != 0
                || checksums.length != bytes.length >>> Blocks.SHIFT) {
            throw new IllegalArgumentException(
                    bytes.length + " bytes with " + checksums.length + " checksums");
        }
    }

    /** Computes the checksums of bytes that just entered the system. */
    public static Payload of(byte[] bytes) {
        int[] checksums = new int[bytes.length >>> Blocks.SHIFT];
        for (int i = 0; i < checksums.length; i++) {
            checksums[i] = Checksum.ofBlock(bytes, i << Blocks.SHIFT);
        }
        return new Payload(bytes, checksums);
    }

    /** Returns a payload of zeroed blocks. */
    public static Payload zeros(int blocks) {
        int[] checksums = new int[blocks];
        Arrays.fill(checksums, Checksum.ZERO_BLOCK);
        return new Payload(new byte[blocks << Blocks.SHIFT], checksums);
    }

    /** Returns the number of blocks. */
    public int blocks() {
        return checksums.length;
    }

    /** Index of the first block whose bytes do not match its checksum, or -1. */
    public int firstCorrupt() {
        for (int i = 0; i < checksums.length; i++) {
            if (Checksum.ofBlock(bytes, i << Blocks.SHIFT) != checksums[i]) {
                return i;
            }
        }
        return -1;
    }

    /**
     * Returns {@code count} blocks starting at block {@code from}, with their existing checksums.
     */
    public Payload slice(int from, int count) {
        if (from == 0 && count == blocks()) {
            return this;
        }
        return new Payload(
                Arrays.copyOfRange(bytes, from << Blocks.SHIFT, (from + count) << Blocks.SHIFT),
                Arrays.copyOfRange(checksums, from, from + count));
    }

    /** Returns a copy that is padded with zeroed blocks to a total of {@code count}. */
    public Payload extended(int count) {
        int[] all = Arrays.copyOf(checksums, count);
        Arrays.fill(all, checksums.length, count, Checksum.ZERO_BLOCK);
        return new Payload(Arrays.copyOf(bytes, count << Blocks.SHIFT), all);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Payload that
                && Arrays.equals(bytes, that.bytes)
                && Arrays.equals(checksums, that.checksums);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(checksums);
    }

    @Override
    public String toString() {
        return "Payload[" + blocks() + " blocks]";
    }
}
