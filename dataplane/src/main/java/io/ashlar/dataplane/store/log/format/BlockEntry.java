package io.ashlar.dataplane.store.log.format;

import io.ashlar.dataplane.journal.PageImage;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The 16-byte description of one block version, in the body of a log record that a resync (COPY) or
 * garbage collection (RELOCATE) wrote.
 *
 * @param index the block's index in its page of 256 blocks
 * @param kind the kind of content: {@link #HOLE}, {@link #DATA}, {@link #ZERO} or {@link #LOST}
 * @param checksum the CRC32C of the data, or 0 if the version has no data
 * @param seq the sequence number of the change that wrote this version
 */
public record BlockEntry(int index, byte kind, int checksum, long seq) {

    public static final int BYTES = 16;

    public static final byte HOLE = PageImage.HOLE;
    public static final byte DATA = PageImage.DATA;
    public static final byte ZERO = PageImage.ZERO;

    /** The block's data was found damaged. Reads fail until it is overwritten or repaired. */
    public static final byte LOST = 3;

    public static BlockEntry read(ByteBuffer from) {
        int index = from.get() & 0xff;
        byte kind = from.get();
        from.getShort();
        int checksum = from.getInt();
        return new BlockEntry(index, kind, checksum, from.getLong());
    }

    public void write(ByteBuffer to) {
        to.put((byte) index).put(kind).putShort((short) 0).putInt(checksum).putLong(seq);
    }

    static int[] payloadChecksums(ByteBuffer body, int entries) {
        int[] checksums = new int[entries];
        int n = 0;
        for (int i = 0; i < entries; i++) {
            BlockEntry entry = read(body);
            if (entry.kind == DATA) {
                checksums[n++] = entry.checksum;
            }
        }
        return Arrays.copyOf(checksums, n);
    }
}
