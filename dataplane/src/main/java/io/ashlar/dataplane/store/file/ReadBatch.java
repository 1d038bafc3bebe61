package io.ashlar.dataplane.store.file;

import io.ashlar.dataplane.store.file.BatchReader.Listener;
import io.ashlar.dataplane.store.file.BatchReader.Range;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/**
 * A read queue and its buffer, which run one batch of direct reads at a time. The buffer is neither
 * reused nor freed while the kernel may write to it. Not thread-safe.
 */
final class ReadBatch {

    /** Holds the longest range, unaligned, on a disk with 4 KiB sectors. */
    static final int BUFFER_BYTES = BatchReader.MAX_RANGE_BYTES + (8 << 10);

    private final ReadQueue queue;
    private final int alignment;
    private final Arena arena = Arena.ofShared(); // not freed by the garbage collector
    private final MemorySegment buffer;
    private final List<ReadQueue.Read> reads = new ArrayList<>(ReadQueue.DEPTH);
    private final int[] indexes = new int[ReadQueue.DEPTH];
    private final long[] results = new long[ReadQueue.DEPTH];
    private boolean idle = true;

    /** Creates a batch whose reads start and end on multiples of {@code alignment}. */
    ReadBatch(ReadQueue.Factory queues, int alignment) throws IOException {
        this.alignment = alignment;
        this.queue = queues.create(); // first, so that a refusal allocates nothing
        try {
            this.buffer = arena.allocate(BUFFER_BYTES, NativeFile.PAGE);
        } catch (OutOfMemoryError e) {
            close();
            throw e;
        }
    }

    /** Reads the ranges that overlap no write in flight, in as many batches as they need. */
    void read(List<Range> ranges, CachedFile.InFlightWrites writes, Listener listener)
            throws IOException {
        reads.clear();
        int used = 0;
        for (int i = 0; i < ranges.size(); i++) {
            Range range = ranges.get(i);
            int skip = (int) (range.at() % alignment);
            int length = Math.ceilDiv(skip + range.length(), alignment) * alignment;
            long at = range.at() - skip;
            if (length > BUFFER_BYTES || writes.test(at, length)) {
                continue;
            }
            if (reads.size() == ReadQueue.DEPTH || used + length > BUFFER_BYTES) {
                run(ranges, listener);
                used = 0;
            }
            indexes[reads.size()] = i;
            reads.add(new ReadQueue.Read(at, buffer.asSlice(used, length)));
            used += length;
        }
        if (!reads.isEmpty()) {
            run(ranges, listener);
        }
    }

    private void run(List<Range> ranges, Listener listener) throws IOException {
        long start = System.nanoTime();
        idle = false;
        int accepted = queue.submit(reads);
        for (int left = accepted; left > 0; ) {
            left -= queue.collect(left, results);
        }
        idle = true;
        if (accepted > 0) {
            listener.batchEnded(accepted, start);
        }
        for (int i = 0; i < accepted; i++) {
            Range range = ranges.get(indexes[i]);
            ReadQueue.Read read = reads.get(i);
            long skip = range.at() - read.at();
            if (results[i] >= skip + range.length()) { // the file may end within the last sector
                listener.received(indexes[i], read.target().asSlice(skip, range.length()));
            }
        }
        reads.clear();
    }

    /** Returns false if {@link #read} threw with reads in flight. It must not be called again. */
    boolean isIdle() {
        return idle;
    }

    /** Waits for the reads in flight, and frees the buffer unless that wait failed. */
    void close() {
        if (queue.destroy() || idle) {
            arena.close();
        }
    }
}
