package io.ashlar.dataplane.store.log.format;

import io.ashlar.dataplane.journal.Position;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The layout of a record in the log: a 104-byte header, the body, zeros up to a multiple of 8, the
 * payload, and zeros up to {@code recordBytes}. The header's checksum covers the header and the
 * body. The body holds the checksums of the payload.
 *
 * @param record the logical record; its body is empty until {@link #withBody} supplies it
 * @param salt the segment's random number, which distinguishes the record from records left over
 *     from an earlier use of the segment
 * @param number the record's number in the device's log
 * @param synced the highest record number that was durable when this record was appended
 * @param tagBytes the length of the {@link BlockTag} after each block in the payload, or 0
 * @param bodyBytes the length of the body
 * @param payloadBytes the length of the payload, including tags
 * @param recordBytes the total length, including padding
 * @param checksum the CRC32C of the header and the body, computed with this field set to zero
 */
public record RecordFrame(
        LogRecord record,
        long salt,
        long number,
        long synced,
        int tagBytes,
        int bodyBytes,
        int payloadBytes,
        int recordBytes,
        int checksum) {

    public static final int HEADER = 104;

    /** The offset of the segment's salt in the header. */
    public static final int SALT_AT = 16;

    private static final int MAGIC = 0x52485341; // "ASHR"
    private static final int VERSION = 1;
    private static final int TRIM = 1;
    private static final int PLAIN = 0;
    private static final int TAGGED = 1;
    private static final int CHECKSUM_AT = 8;

    /** Returns the payload's offset from the start of the record. */
    public static int payloadOffset(int bodyBytes) {
        return HEADER + ((bodyBytes + 7) & ~7);
    }

    /** Returns a record's length without the padding after the payload. */
    public static long unpadded(int bodyBytes, int payloadBytes) {
        return (long) payloadOffset(bodyBytes) + payloadBytes;
    }

    /** Returns the blocks in the payload. */
    public List<PayloadBlock> blocks() {
        return PayloadBlock.of(record, tagBytes);
    }

    /** Writes a header at the buffer's position. */
    public static void encode(
            ByteBuffer to,
            LogRecord record,
            long salt,
            long number,
            long synced,
            boolean tagged,
            int payloadBytes,
            int recordBytes) {
        int start = to.position();
        to.putInt(MAGIC)
                .put((byte) VERSION)
                .put((byte) record.type().number())
                .put((byte) (record.trim() ? TRIM : 0))
                .put((byte) (tagged ? TAGGED : PLAIN))
                .putInt(0)
                .putInt(record.body().length)
                .putLong(salt)
                .putLong(number)
                .putLong(record.owner().mirror())
                .putLong(record.position().epoch())
                .putLong(record.position().seq())
                .putLong(record.first())
                .putLong(record.floor())
                .putInt(record.blocks())
                .putInt(payloadBytes)
                .putInt(recordBytes)
                .putInt(record.layer())
                .putLong(synced)
                .putLong(record.owner().birth());
        to.putInt(start + CHECKSUM_AT, checksum(to.slice(start, HEADER), record.body()));
    }

    /**
     * Decodes a header. Returns empty if its magic, version or lengths are invalid. The checksum is
     * verified later, by {@link #withBody}.
     */
    static Optional<RecordFrame> decode(ByteBuffer header) {
        ByteBuffer in = header.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        Optional<RecordType> type = RecordType.ofNumber(in.get(5));
        int bodyBytes = in.getInt(12);
        int payloadBytes = in.getInt(76);
        int recordBytes = in.getInt(80);
        if (in.getInt(0) != MAGIC
                || in.get(4) != VERSION
                || (in.get(7) != PLAIN && in.get(7) != TAGGED)
                || type.isEmpty()
                || bodyBytes < 0
                || payloadBytes < 0
                || unpadded(bodyBytes, payloadBytes) > recordBytes) {
            return Optional.empty();
        }
        LogRecord record =
                new LogRecord(
                        type.get(),
                        (in.get(6) & TRIM) != 0,
                        new Owner(in.getLong(32), in.getLong(96)),
                        new Position(in.getLong(40), in.getLong(48)),
                        in.getLong(56),
                        in.getInt(72),
                        in.getLong(64),
                        in.getInt(84),
                        LogRecord.NO_BODY);
        return Optional.of(
                new RecordFrame(
                        record,
                        in.getLong(16),
                        in.getLong(24),
                        in.getLong(88),
                        in.get(7) == TAGGED ? BlockTag.BYTES : 0,
                        bodyBytes,
                        payloadBytes,
                        recordBytes,
                        in.getInt(CHECKSUM_AT)));
    }

    /** Returns the frame with its body, or empty if the checksum does not match. */
    Optional<RecordFrame> withBody(ByteBuffer header, byte[] body) {
        ByteBuffer copy = ByteBuffer.allocate(HEADER).put(header.duplicate()).flip();
        copy.putInt(CHECKSUM_AT, 0);
        if (checksum(copy, body) != checksum) {
            return Optional.empty();
        }
        LogRecord whole =
                new LogRecord(
                        record.type(),
                        record.trim(),
                        record.owner(),
                        record.position(),
                        record.first(),
                        record.blocks(),
                        record.floor(),
                        record.layer(),
                        body);
        return Optional.of(
                new RecordFrame(
                        whole,
                        salt,
                        number,
                        synced,
                        tagBytes,
                        bodyBytes,
                        payloadBytes,
                        recordBytes,
                        checksum));
    }

    static int checksum(ByteBuffer header, byte[] body) {
        CRC32C crc = new CRC32C();
        crc.update(header.duplicate());
        crc.update(body);
        return (int) crc.getValue();
    }
}
