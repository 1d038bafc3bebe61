package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.Position;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.stream.IntStream;

/**
 * The logical content of a log record, without its frame and payload.
 *
 * @param type the record type
 * @param trim whether a ZERO record, or its TAIL copy, leaves a hole
 * @param owner the mirror that the record belongs to
 * @param position the change's position, the start position for RESYNC, or {@code START} if unused
 * @param first the first block; the page for COPY, RELOCATE, MAP_PAGE and MAP_CHANGES; the part for
 *     MAP_INDEX; the snapshot id for CUT and for a TAIL without blocks
 * @param blocks the number of blocks or entries
 * @param floor the highest seq known to be on all required mirrors
 * @param layer for map records, the map's layer (see {@code SnapshotVersions}); for CUT and RESYNC,
 *     the number of map pages reserved for old versions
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
