package io.ashlar.dataplane.store.log.format;

import io.ashlar.common.block.Blocks;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Maps the blocks in a record's payload to block numbers in the mirror. */
public final class PayloadBlocks {

    private PayloadBlocks() {}

    /**
     * Returns the block numbers in payload order. The result is empty for records without block
     * data.
     */
    public static long[] of(LogRecord record) {
        return switch (record.type()) {
            case WRITE, REPAIR, TAIL -> run(record);
            case COPY, RELOCATE -> entries(record);
            case ZERO, RESYNC, MAP_PAGE, MAP_CHANGES, MAP_INDEX, CUT, KEEP -> new long[0];
        };
    }

    private static long[] run(LogRecord record) {
        long[] blocks = new long[record.body().length / Integer.BYTES];
        Arrays.setAll(blocks, i -> record.first() + i);
        return blocks;
    }

    private static long[] entries(LogRecord record) {
        ByteBuffer body = record.fields();
        long[] blocks = new long[record.blocks()];
        int n = 0;
        for (int i = 0; i < record.blocks(); i++) {
            BlockEntry entry = BlockEntry.read(body);
            if (entry.kind() == BlockEntry.DATA) {
                blocks[n++] = record.first() * Blocks.PER_PAGE + entry.index();
            }
        }
        return Arrays.copyOf(blocks, n);
    }
}
