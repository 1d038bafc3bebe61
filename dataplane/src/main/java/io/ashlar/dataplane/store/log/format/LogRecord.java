package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.ZeroRule;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The logical content of a log record, without its framing (such as lengths and checksums) and
 * without its payload.
 *
 * <p>The meaning of the field {@code first} depends on the record type:
 *
 * <ul>
 *   <li>WRITE, ZERO and REPAIR affect a range of blocks, and the field is the first block's number.
 *   <li>COPY and RELOCATE hold blocks of one page (256 blocks), and MAP_PAGE and MAP_CHANGES hold
 *       the block map entries of one page. The field is the page number.
 *   <li>MAP_INDEX holds one part of a block map's index, and the field is the part number.
 *   <li>COALESCE and COPY_ZEROS replace whole pages, and the field is the number of the first.
 *   <li>CUT marks a snapshot, and the field is the snapshot id.
 *   <li>TAIL holds a change that garbage collection has moved, and the field has the same value as
 *       in the original record.
 * </ul>
 *
 * @param type the record type
 * @param trim whether the zeroed blocks become a hole; used by ZERO records and their moved copies.
 *     For RELOCATE, see {@link #movesCurrent}
 * @param owner the mirror that the record belongs to
 * @param position the epoch and sequence number of the change, or those at which a resync starts;
 *     {@code START} for record types that have neither
 * @param first the block, page, index part or snapshot that the record refers to, as listed above
 * @param blocks the number of blocks, entries or pages
 * @param floor the highest sequence number known to be on every mirror that must acknowledge writes
 * @param layer in a record that stores part of a block map, which of the mirror's maps that is; a
 *     mirror has additional maps (layers) for the old block versions that snapshots need (see
 *     {@code SnapshotVersions}). In a record that marks a snapshot or the start of a resync, the
 *     field instead holds the number of map pages to reserve for old block versions. In a ZERO
 *     record, it holds the number of the {@link ZeroRule}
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

    /** Returns whether a RELOCATE record states that it moves only current versions. */
    public boolean movesCurrent() {
        return trim;
    }

    /** Returns a buffer for reading the body. */
    public ByteBuffer fields() {
        return ByteBuffer.wrap(body).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Decodes a body that consists only of checksums. */
    public int[] payloadChecksums() {
        int[] checksums = new int[body.length / Integer.BYTES];
        fields().asIntBuffer().get(checksums);
        return checksums;
    }

    /** Returns which blocks a ZERO record skips. */
    public ZeroRule zeroRule() {
        return ZeroRule.ofNumber(layer);
    }

    /** The map pages from {@code first} to before {@code end}. */
    public record Pages(int first, int end) {
        private static final Pages NONE = new Pages(0, 0);
    }

    /** Returns the map pages that applying this record may change, in any layer. */
    public Pages changedPages() {
        if (blocks == 0) {
            return Pages.NONE;
        }
        return switch (type) {
            case COPY, RELOCATE -> new Pages((int) first, (int) first + 1);
            case WRITE, ZERO, REPAIR, TAIL ->
                    new Pages(
                            (int) (first / Blocks.PER_PAGE),
                            (int) Math.ceilDiv(first + blocks, Blocks.PER_PAGE));
            case COALESCE, COPY_ZEROS -> new Pages((int) first, (int) first + blocks);
            case RESYNC, MAP_PAGE, MAP_CHANGES, MAP_INDEX, CUT, KEEP -> Pages.NONE;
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
