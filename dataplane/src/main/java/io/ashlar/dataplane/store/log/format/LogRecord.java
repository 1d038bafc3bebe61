package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.Position;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;

/**
 * The logical content of a log record, without its frame and payload.
 *
 * <p>The meaning of {@code first} depends on the record type:
 *
 * <ul>
 *   <li>Records for a range of blocks (WRITE, ZERO, REPAIR): the first block number.
 *   <li>Records for one page of 256 blocks (COPY, RELOCATE) or for its block map page (MAP_PAGE,
 *       MAP_CHANGES): the page number.
 *   <li>A part of a block map's index (MAP_INDEX): the part number.
 *   <li>A snapshot point (CUT): the snapshot id.
 *   <li>A change that garbage collection has moved (TAIL): the same value as in the original
 *       record.
 * </ul>
 *
 * @param type the record type
 * @param trim whether the zeroed blocks become a hole; used by ZERO records and their moved copies
 * @param owner the mirror that the record belongs to
 * @param position the position of the change, or the start position of a resync; {@code START} if
 *     the record type has no position
 * @param first the block, page, index part or snapshot that the record refers to, as listed above
 * @param blocks the number of blocks or entries
 * @param floor the highest sequence number known to be on every mirror that must acknowledge writes
 * @param layer in a record that stores part of a block map, the layer of that map (see {@code
 *     SnapshotVersions}). Snapshot points and resync starts use this field for the number of map
 *     pages to reserve for old block versions
 * @param body the type-specific fields, little-endian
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

    /** Creates a record with layer 0. */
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

    /** Returns a buffer for reading the body. */
    public ByteBuffer fields() {
        return ByteBuffer.wrap(body).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the CRC32C of each payload block, in order. Map records have none. */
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

    /** Returns the numbers of the map pages that applying this record changes, in any layer. */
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

    /** Encodes a body that consists only of checksums. */
    public static byte[] checksumBody(int... checksums) {
        ByteBuffer body =
                ByteBuffer.allocate(checksums.length * Integer.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN);
        body.asIntBuffer().put(checksums);
        return body.array();
    }
}
