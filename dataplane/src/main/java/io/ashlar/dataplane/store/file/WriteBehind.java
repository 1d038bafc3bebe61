package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Writes to a file asynchronously. A write may still be in flight when the call returns, but it
 * completes even if the process is killed. Later reads of the file return the written data. The
 * next sync either makes the write durable or fails.
 *
 * <p>The caller must not modify the buffer of a write until {@link #reclaim} has returned for that
 * buffer.
 */
public interface WriteBehind {

    /** Returns a synchronous writer that always uses the page cache. */
    static WriteBehind through(ByteSink cache) {
        return (source, at) -> {
            cache.write(source, at);
            return false;
        };
    }

    /**
     * Writes the remaining bytes of {@code source}, extending the file if necessary.
     *
     * @return true if the write was queued; false if it is in the page cache and no write is in
     *     flight
     */
    boolean write(ByteBuffer source, long at) throws IOException;

    /**
     * Blocks until no write in flight uses the remaining bytes of {@code memory}.
     *
     * @throws IOException if any write was lost
     */
    default void reclaim(ByteBuffer memory) throws IOException {}

    /**
     * Blocks until no write is in flight.
     *
     * @throws IOException if any write was lost
     */
    default void settle() throws IOException {}
}
