package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.Position;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;

/**
 * The meaning of a record, without its frame and payload.
 *
 * @param type what it is
 * @param trim whether a ZERO, or a TAIL of one, gives its space back
 * @param owner of which mirror
 * @param position of the change; of the start for RESYNC; {@code START} where it means nothing
 * @param first first block; for COPY, RELOCATE, MAP_PAGE and MAP_CHANGES the page, for MAP_INDEX
 *     the part, for CUT, and a TAIL without blocks, the snapshot
 * @param blocks how many blocks or entries
 * @param floor highest seq known to be on all required mirrors
 * @param layer for records of maps: which map of the mirror, see {@code SnapshotVersions}; for CUT
 *     and RESYNC how many pages of old versions find room in any case
 * @param body by type, little-endian
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record LogRecord(
        RecordType type,
        boolean trim,
        Owner owner,
        Position position,
        long first,
        int blocks,
        long floor,
        int layer,
        byte[] body) {

    public static final byte[] NO_BODY = {};

    /** One that says nothing of old versions. */
    public LogRecord(
            RecordType type,
            boolean trim,
            Owner owner,
            Position position,
            long first,
            int blocks,
            long floor,
            byte[] body) {
        this(type, trim, owner, position, first, blocks, floor, 0, body);
    }

    /** The body, ready to read. */
    public ByteBuffer fields() {
        return ByteBuffer.wrap(body).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** CRC32C of each block of the payload, in order; none for records of maps. */
    public int[] payloadChecksums() {
        return switch (type) {
            case WRITE, REPAIR, TAIL -> plainChecksums();
            case COPY, RELOCATE -> BlockEntry.payloadChecksums(fields(), blocks);
            case ZERO, RESYNC, MAP_PAGE, MAP_CHANGES, MAP_INDEX, CUT, KEEP -> new int[0];
        };
    }

    private int[] plainChecksums() {
        int[] checksums = new int[body.length / Integer.BYTES];
        fields().asIntBuffer().get(checksums);
        return checksums;
    }

    /** The pages that applying this changes, in whatever maps the mirror has. */
    public int[] changedPages() {
        if (blocks == 0) {
            return new int[0];
        }
        return switch (type) {
            case COPY, RELOCATE -> new int[] {(int) first};
            case WRITE, ZERO, REPAIR, TAIL -> {
                int from = (int) (first / Blocks.PER_PAGE);
                int last = (int) ((first + blocks - 1) / Blocks.PER_PAGE);
                yield IntStream.rangeClosed(from, last).toArray();
            }
            case RESYNC, MAP_PAGE, MAP_CHANGES, MAP_INDEX, CUT, KEEP -> new int[0];
        };
    }

    /** A body of checksums alone. */
    public static byte[] checksumBody(int... checksums) {
        ByteBuffer body =
                ByteBuffer.allocate(checksums.length * Integer.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN);
        body.asIntBuffer().put(checksums);
        return body.array();
    }
}
