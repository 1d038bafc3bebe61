package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Checksum;
import io.ashlar.common.id.DeviceId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/**
 * The header at the start of a log segment. It is rewritten each time the segment is reused.
 *
 * @param device the device's id
 * @param index the segment's index in the log file
 * @param generation the unique number of this use of the segment; it comes from a device-wide
 *     counter that starts at 1
 * @param previous the generation of the preceding segment in the log, or 0 for the first segment
 * @param previousEnd the number of the last valid record in the preceding segment plus 1; any later
 *     records in that segment are invalid
 * @param salt a random number that every record in the segment repeats
 * @param firstNumber the number of the segment's first record; it exceeds {@code previousEnd} only
 *     after damaged records were discarded
 * @param synced the highest record number that was durable when the segment was started
 */
public record SegmentHeader(
        DeviceId device,
        int index,
        long generation,
        long previous,
        long previousEnd,
        long salt,
        long firstNumber,
        long synced) {

    public static final int BYTES = 80;
    private static final int MAGIC = 0x53485341; // "ASHS"
    private static final int VERSION = 1;

    public void encode(ByteBuffer to) {
        int start = to.position();
        to.putInt(MAGIC)
                .putInt(VERSION)
                .putInt(index)
                .putInt(0)
                .putLong(generation)
                .putLong(previous)
                .putLong(previousEnd)
                .putLong(salt)
                .putLong(firstNumber)
                .putLong(synced)
                .putLong(device.value().getMostSignificantBits())
                .putLong(device.value().getLeastSignificantBits());
        to.putInt(start + 12, Checksum.of(to.slice(start, BYTES)));
    }

    /** Returns empty if the header is missing or torn, or belongs to another device or segment. */
    public static Optional<SegmentHeader> decode(ByteBuffer from, DeviceId device, int index) {
        ByteBuffer in = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        in.put(from.duplicate().limit(from.position() + BYTES)).flip();
        int stored = in.getInt(12);
        if (in.getInt(0) != MAGIC
                || in.getInt(4) != VERSION
                || Checksum.of(in.putInt(12, 0)) != stored) {
            return Optional.empty();
        }
        in.position(64);
        SegmentHeader header =
                new SegmentHeader(
                        new DeviceId(ByteWriter.uuid(in)),
                        in.getInt(8),
                        in.getLong(16),
                        in.getLong(24),
                        in.getLong(32),
                        in.getLong(40),
                        in.getLong(48),
                        in.getLong(56));
        return header.index == index && header.device.equals(device)
                ? Optional.of(header)
                : Optional.empty();
    }
}
