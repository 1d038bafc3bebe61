package io.ashlar.dataplane.store.log.gc;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.log.format.Owner;
import io.ashlar.dataplane.store.log.format.PayloadBlock;
import io.ashlar.dataplane.store.log.format.RecordFrame;
import io.ashlar.dataplane.store.log.format.SegmentReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Consecutive records of a segment, read into memory for the cleaner. A chunk knows nothing about
 * which of its data is live, so any thread may read it from the log. The cleaner then takes its
 * records in log order, and its blocks in volume order.
 */
final class Chunk {

    private static final Comparator<Block> VOLUME_ORDER =
            Comparator.<Block>comparingLong(block -> block.owner().mirror())
                    .thenComparingLong(block -> block.owner().birth())
                    .thenComparingLong(Block::number);

    /** Bounds the heap that a chunk of very short records takes. */
    private static final int MAX_RECORDS = 1024;

    /** Holds a record's header and a usual body. Payloads are not copied for parsing. */
    private static final int PARSED_BYTES = 512;

    /** No record has this number. */
    static final long OUT_OF_ORDER = -1;

    /** Supplies the number that a chunk's first record should have, or {@link #OUT_OF_ORDER}. */
    interface FirstNumber {
        long read() throws IOException;
    }

    /** The log offset of a chunk's first record, and the end and the salt of its segment. */
    record Start(long at, long segmentEnd, long salt, FirstNumber number) {}

    /** A record at a log offset, with the length of the blocks in its payload. */
    record Entry(RecordFrame frame, long at, int blockBytes) {

        long payloadAt() {
            return at + RecordFrame.payloadOffset(frame.bodyBytes());
        }
    }

    /**
     * A version of a mirror's block, live or dead, at a log offset.
     *
     * @param inOrder whether the records of the segment are numbered consecutively up to this one.
     *     Otherwise a misdirected write may have replaced it, so that its seq and checksum are not
     *     those of the version that a map locates here
     */
    record Block(
            Owner owner,
            long number,
            long at,
            int length,
            long seq,
            int checksum,
            boolean inOrder) {

        int page() {
            return (int) (number / Blocks.PER_PAGE);
        }

        boolean sharesPageWith(Block other) {
            return page() == other.page() && owner.equals(other.owner);
        }
    }

    private final ArrayDeque<Entry> records = new ArrayDeque<>();
    private final List<Block> blocks = new ArrayList<>();
    private final ChunkBuffer buffer;
    private final Optional<Start> next;
    private int takenBlocks;

    /**
     * Reads as many records as fit into the buffer, and at least one. A damaged record counts as
     * the end of the segment.
     */
    Chunk(ByteSource log, Start start, byte[] bytes) throws IOException {
        this.buffer = new ChunkBuffer(log, start, bytes);
        SegmentReader reader =
                new SegmentReader(buffer, start.segmentEnd(), start.salt(), PARSED_BYTES);
        long at = start.at();
        long number = start.number().read();
        Optional<RecordFrame> frame = reader.record(at);
        while (frame.isPresent()
                && records.size() < MAX_RECORDS
                && (records.isEmpty()
                        || at + frame.get().recordBytes() <= start.at() + bytes.length)) {
            boolean inOrder = frame.get().number() == number;
            add(frame.get(), at, inOrder);
            number = inOrder ? number + 1 : OUT_OF_ORDER;
            at += frame.get().recordBytes();
            frame = reader.record(at);
        }
        blocks.sort(VOLUME_ORDER);
        buffer.fillTo(at);
        long nextNumber = number;
        this.next =
                frame.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                new Start(at, start.segmentEnd(), start.salt(), () -> nextNumber));
    }

    private void add(RecordFrame frame, long at, boolean inOrder) {
        long payloadAt = at + RecordFrame.payloadOffset(frame.bodyBytes());
        int blockBytes = 0;
        for (PayloadBlock block : frame.blocks()) {
            blocks.add(
                    new Block(
                            frame.record().owner(),
                            block.number(),
                            payloadAt + block.offset(),
                            block.length(),
                            block.seq(),
                            block.checksum(),
                            inOrder));
            blockBytes += block.length();
        }
        records.add(new Entry(frame, at, blockBytes));
    }

    /** Returns the start of the following chunk, or empty at the end of the segment. */
    Optional<Start> next() {
        return next;
    }

    byte[] buffer() {
        return buffer.array();
    }

    /** Returns all blocks, grouped by map page. */
    List<List<Block>> pages() {
        List<List<Block>> pages = new ArrayList<>();
        for (int from = 0; from < blocks.size(); from += pages.getLast().size()) {
            pages.add(blocks.subList(from, endOfPage(from)));
        }
        return pages;
    }

    boolean hasRecords() {
        return !records.isEmpty();
    }

    boolean hasBlocks() {
        return takenBlocks < blocks.size();
    }

    Entry takeRecord() {
        return records.remove();
    }

    /** Takes the next blocks in volume order that belong to one map page. */
    List<Block> takePage() {
        int from = takenBlocks;
        takenBlocks = endOfPage(from);
        return blocks.subList(from, takenBlocks);
    }

    private int endOfPage(int from) {
        int end = from;
        while (end < blocks.size() && blocks.get(end).sharesPageWith(blocks.get(from))) {
            end++;
        }
        return end;
    }

    /**
     * Copies a block's data. Returns false if the buffer lacks it, because of a read error or a
     * record that is longer than the buffer.
     */
    boolean copy(Block block, byte[] target) {
        return buffer.copy(ByteBuffer.wrap(target, 0, block.length()), block.at());
    }
}
