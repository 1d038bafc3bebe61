package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.BlockTag;
import io.ashlar.dataplane.store.log.format.PayloadBlock;
import io.ashlar.dataplane.store.log.format.RecordFrame;
import io.ashlar.dataplane.store.log.format.SegmentReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Restores the entries of a damaged map page from its locations in memory. A block's seq and
 * checksum are in the record that holds it, and its tag proves that the record is not a stale one.
 * Used once, on the device thread.
 */
final class PageSalvage {

    /** No block is further from the start of its record. */
    private static final int MAX_RECORD_BYTES = 2 << 20;

    private static final int WINDOW = 8 << 10;

    private final ByteSource log;
    private final Segments segments;
    private final LocationPage located;

    /** The blocks of the records that were read, by log offset. */
    private final Map<Long, PayloadBlock> blocks = new HashMap<>();

    PageSalvage(ByteSource log, Segments segments, LocationPage located) {
        this.log = log;
        this.segments = segments;
        this.located = located;
    }

    /**
     * Replaces the page's lost entries where it can.
     *
     * @param exactSeqs whether snapshots need the exact seq of a trimmed or zeroed block, which is
     *     not in memory. Otherwise it gets the highest seq of the page
     */
    void restore(MapPage page, boolean exactSeqs) throws IOException {
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            if (!page.unsure(i)) {
                continue;
            }
            if (located.kind(i) == BlockEntry.DATA) {
                restoreData(page, i);
            } else if (!located.hasEntry(i)) {
                page.put(i, BlockEntry.HOLE, 0, 0, 0, 0);
            } else if (!exactSeqs) {
                page.put(i, located.kind(i), located.newest(), 0, 0, 0);
            }
        }
    }

    private void restoreData(MapPage page, int index) throws IOException {
        long at = located.at(index);
        if (!blocks.containsKey(at)) {
            readRecordBefore(at);
        }
        PayloadBlock block = blocks.get(at);
        if (block != null && hasTag(at, block, (long) page.number() * Blocks.PER_PAGE + index)) {
            int encoded = located.encodedBytes(index);
            page.put(index, BlockEntry.DATA, block.seq(), at, block.checksum(), encoded);
        }
    }

    private boolean hasTag(long at, PayloadBlock block, long number) throws IOException {
        OptionalLong binding = segments.tagBinding(at, located.map().owner().mirror(), number);
        ByteBuffer tag = ByteBuffer.allocate(BlockTag.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        return binding.isPresent()
                && log.read(tag, at + block.length()) == BlockTag.BYTES
                && tag.getLong(0) == BlockTag.of(binding.getAsLong(), block.checksum());
    }

    /** Searches backwards for the segment's salt, which is in the header of each record. */
    private void readRecordBefore(long at) throws IOException {
        int segment = segments.of(at);
        long salt = segments.salt(segment);
        SegmentReader reader = new SegmentReader(log, segments.start(segment + 1), salt, WINDOW);
        long limit = Math.max(segments.start(segment), at - MAX_RECORD_BYTES);
        ByteBuffer window = ByteBuffer.allocate(WINDOW).order(ByteOrder.LITTLE_ENDIAN);
        for (long end = at; end > limit; end -= WINDOW) {
            long from = Math.max(limit, end - WINDOW);
            int length = log.read(window.clear().limit((int) (end - from)), from);
            for (int word = length / Long.BYTES - 1; word >= 0; word--) {
                long start = from + (long) word * Long.BYTES - RecordFrame.SALT_AT;
                Optional<RecordFrame> frame =
                        window.getLong(word * Long.BYTES) == salt && start >= limit
                                ? reader.record(start)
                                : Optional.empty();
                if (frame.isPresent()) {
                    long payloadAt = start + RecordFrame.payloadOffset(frame.get().bodyBytes());
                    frame.get().blocks().forEach(one -> blocks.put(payloadAt + one.offset(), one));
                    return;
                }
            }
        }
    }
}
