package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Blocks;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * One block in a record's payload.
 *
 * @param number the block's number in the mirror
 * @param offset the offset of its stored form from the start of the payload
 */
public record PayloadBlock(long number, long seq, int checksum, int offset, int length) {

    /**
     * Returns a record's blocks in payload order; none for a record without block data.
     *
     * @param tagBytes the bytes that follow each block
     */
    public static List<PayloadBlock> of(LogRecord record, int tagBytes) {
        return switch (record.type()) {
            case WRITE, REPAIR, TAIL -> run(record, tagBytes);
            case COPY, RELOCATE -> entries(record, tagBytes);
            case ZERO, RESYNC, MAP_PAGE, MAP_CHANGES, MAP_INDEX, CUT, KEEP, COALESCE, COPY_ZEROS ->
                    List.of();
        };
    }

    private static List<PayloadBlock> run(LogRecord record, int tagBytes) {
        int[] checksums = record.payloadChecksums();
        List<PayloadBlock> blocks = new ArrayList<>(checksums.length);
        for (int i = 0; i < checksums.length; i++) {
            blocks.add(
                    new PayloadBlock(
                            record.first() + i,
                            record.position().seq(),
                            checksums[i],
                            i * (Blocks.SIZE + tagBytes),
                            Blocks.SIZE));
        }
        return blocks;
    }

    private static List<PayloadBlock> entries(LogRecord record, int tagBytes) {
        ByteBuffer body = record.fields();
        List<PayloadBlock> blocks = new ArrayList<>(record.blocks());
        int offset = 0;
        for (int i = 0; i < record.blocks(); i++) {
            BlockEntry entry = BlockEntry.read(body);
            if (entry.kind() == BlockEntry.DATA) {
                blocks.add(
                        new PayloadBlock(
                                record.first() * Blocks.PER_PAGE + entry.index(),
                                entry.seq(),
                                entry.checksum(),
                                offset,
                                entry.storedBytes()));
                offset += entry.storedBytes() + tagBytes;
            }
        }
        return blocks;
    }
}
