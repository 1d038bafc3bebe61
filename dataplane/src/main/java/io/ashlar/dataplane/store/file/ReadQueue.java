package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.List;

/**
 * A kernel queue of asynchronous reads from one file, which complete in any order. Not thread-safe.
 */
interface ReadQueue {

    /** The maximum number of reads in flight. */
    int DEPTH = 64;

    /** A read that fills the native memory {@code target} from offset {@code at}. */
    record Read(long at, MemorySegment target) {}

    /** Creates queues. */
    interface Factory {
        ReadQueue create() throws IOException;
    }

    /** Submits reads to the empty queue. Returns how many were accepted, counted from the first. */
    int submit(List<Read> reads);

    /**
     * Blocks until {@code count} reads have completed or a signal arrives, and returns how many
     * have completed. At the index of each, {@code results} receives the number of bytes read, or a
     * negative number on failure.
     */
    int collect(int count, long[] results) throws IOException;

    /**
     * Waits for all reads in flight, then closes the queue. Returns false if that failed, so that
     * the kernel may still write to their memory.
     */
    boolean destroy();
}
