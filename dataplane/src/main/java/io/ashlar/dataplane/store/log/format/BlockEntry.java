package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.PageImage;
import java.nio.ByteBuffer;

/**
 * The 16-byte description of one block version, in the body of a log record that a resync (COPY) or
 * garbage collection (RELOCATE) wrote.
 *
 * @param index the block's index in its page of 256 blocks
 * @param kind the kind of content: {@link #HOLE}, {@link #DATA}, {@link #ZERO} or {@link #LOST}
 * @param checksum the CRC32C of the data, or 0 if the version has no data
 * @param seq the sequence number of the change that wrote this version
 * @param encodedBytes the length that {@link BlockCodec} gave the data, which is 4096 if it does
 *     not compress; 0 if compression has not been tried
 */
public record BlockEntry(int index, byte kind, int checksum, long seq, int encodedBytes) {

    public static final int BYTES = 16;

    public static final byte HOLE = PageImage.HOLE;
    public static final byte DATA = PageImage.DATA;
    public static final byte ZERO = PageImage.ZERO;

    /** The block's data was found damaged. Reads fail until it is overwritten or repaired. */
    public static final byte LOST = 3;

    /** Creates an entry for which compression has not been tried. */
    public BlockEntry(int index, byte kind, int checksum, long seq) {
        this(index, kind, checksum, seq, 0);
    }

    /** Returns the length of the version's data in the log. */
    public int storedBytes() {
        return kind != DATA ? 0 : encodedBytes == 0 ? Blocks.SIZE : encodedBytes;
    }

    public static BlockEntry read(ByteBuffer from) {
        int index = from.get() & 0xff;
        byte kind = from.get();
        int encodedBytes = from.getShort();
        int checksum = from.getInt();
        return new BlockEntry(index, kind, checksum, from.getLong(), encodedBytes);
    }

    public void write(ByteBuffer to) {
        to.put((byte) index).put(kind).putShort((short) encodedBytes).putInt(checksum).putLong(seq);
    }
}
