package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A kernel queue of asynchronous writes to one file, which complete in any order. Not thread-safe.
 */
interface WriteQueue extends AutoCloseable {

    /** The maximum number of writes in flight. */
    int DEPTH = 64;

    /** Returns the required alignment of write offsets, in bytes. */
    default int alignment() {
        return 1;
    }

    /** Submits the remaining bytes of a direct buffer. Returns false if submission fails. */
    boolean begin(ByteBuffer source, long at);

    /** Allocates a range and extends the file to cover it. Returns false on any error. */
    boolean extend(long at, long length);

    /**
     * Reports completed writes, each with its offset as the tag. With {@code wait}, blocks until
     * one completes or a signal arrives.
     */
    void collect(boolean wait, AioContext.Listener listener) throws IOException;

    /** Waits for all writes in flight, then closes the queue. */
    @Override
    void close();
}
