package io.ashlar.dataplane.store.file;

import java.lang.foreign.MemorySegment;
import java.util.List;

/**
 * Reads many short ranges of a file with direct I/O, in batches whose reads are in flight at once.
 * It reports no errors: the caller must read every range that it did not receive through the page
 * cache. Thread-safe.
 */
public interface BatchReader {

    /** The maximum length of one range, in bytes: a MiB of blocks and what lies between. */
    int MAX_RANGE_BYTES = (1 << 20) + (64 << 10);

    /** A range of the file, with any alignment. */
    record Range(long at, int length) {}

    /** Receives the results on the calling thread. */
    interface Listener {

        /** Reports that a batch, submitted at {@code startNanos}, has just completed. */
        void batchEnded(int reads, long startNanos);

        /** Delivers all bytes of the range at {@code index}. They are valid only in this call. */
        void received(int index, MemorySegment bytes);
    }

    /** Reads the ranges, and blocks until no read is in flight. */
    void read(List<Range> ranges, Listener listener);
}
