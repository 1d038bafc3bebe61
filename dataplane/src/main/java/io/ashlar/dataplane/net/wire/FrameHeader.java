package io.ashlar.dataplane.net.wire;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.ByteBuffer;

/**
 * The fixed-size header of every frame (wire.md, "Frame").
 *
 * @param type the frame's type
 * @param mirror the mirror id, or the volume id when forwarding; 0 in the hello exchange
 * @param epoch the session's epoch; 0 in the hello exchange
 * @param conn the session's number; 0 in the hello exchange
 * @param id the request's id, or the seq of a change; 0 if there is neither
 * @param bodyBytes the length of the body, at most {@link #MAX_BODY_BYTES}
 * @param payloadBytes the length of the blocks after the body, at most {@link #MAX_PAYLOAD_BYTES}
 * @param bodyChecksum the CRC32C of the body
 */
public record FrameHeader(
        FrameType type,
        long mirror,
        long epoch,
        long conn,
        long id,
        int bodyBytes,
        int payloadBytes,
        int bodyChecksum) {

    public static final int BYTES = 64;

    /** The bytes "ASHW", read as a little-endian integer. */
    static final int MAGIC = 0x57485341;

    /**
     * The longest body: enough for the block status of an extent of the default size at two bits
     * per block, plus 4 KiB.
     */
    static final int MAX_BODY_BYTES = (1 << 20) + 4096;

    static final int MAX_PAYLOAD_BYTES = WireCodec.MAX_BLOCKS * Blocks.SIZE;

    static final int CHECKSUM_AT = 60;

    static final FrameHeader NONE = new FrameHeader(FrameType.HELLO, 0, 0, 0, 0, 0, 0, 0);

    /**
     * Writes the header to the first {@link #BYTES} of {@code frame}, which must be little-endian.
     */
    void put(ByteBuffer frame, int version) {
        frame.putInt(0, MAGIC)
                .put(4, (byte) version)
                .put(5, (byte) type.number())
                .putShort(6, (short) 0)
                .putLong(8, mirror)
                .putLong(16, epoch)
                .putLong(24, conn)
                .putLong(32, id)
                .putInt(40, bodyBytes)
                .putInt(44, payloadBytes)
                .putInt(48, bodyChecksum)
                .putLong(52, 0)
                .putInt(CHECKSUM_AT, Checksum.of(frame.slice(0, CHECKSUM_AT)));
    }

    /** Returns whether a header, not yet validated, has the type {@code REFUSAL}. */
    static boolean isRefusal(ByteBuffer head) {
        return (head.get(5) & 0xFF) == FrameType.REFUSAL.number();
    }

    /**
     * Parses and validates a header, so that a corrupt length never causes an allocation or a wait.
     *
     * @throws StorageException {@code INVALID}, {@code WRONG_VERSION} or {@code CORRUPT}
     */
    static FrameHeader parse(ByteBuffer head, int version) {
        if (head.getInt(0) != MAGIC) {
            throw new StorageException(ErrorCode.INVALID, "not an Ashlar frame (wrong magic)");
        }
        if (head.getInt(CHECKSUM_AT) != Checksum.of(head.slice(0, CHECKSUM_AT))) {
            throw new StorageException(ErrorCode.CORRUPT, "frame header fails its checksum");
        }
        if (head.get(4) != (byte) version) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "frame of version " + head.get(4) + " on a link of version " + version);
        }
        FrameType type = FrameType.of(head.get(5) & 0xFF);
        if (head.getShort(6) != 0 || head.getLong(52) != 0) {
            throw new StorageException(
                    ErrorCode.INVALID, "reserved bytes of " + type + " not zero");
        }
        int bodyBytes = head.getInt(40);
        int payloadBytes = head.getInt(44);
        if (bodyBytes < 0
                || bodyBytes > MAX_BODY_BYTES
                || payloadBytes < 0
                || payloadBytes > MAX_PAYLOAD_BYTES
                || payloadBytes % Blocks.SIZE != 0) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    type + " with impossible lengths " + bodyBytes + " and " + payloadBytes);
        }
        return new FrameHeader(
                type,
                head.getLong(8),
                head.getLong(16),
                head.getLong(24),
                head.getLong(32),
                bodyBytes,
                payloadBytes,
                head.getInt(48));
    }
}
