package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * An asynchronous writer. A write may still be in flight when the call returns, and it completes
 * even if the process is killed. Reads of the file see it, and the next sync covers it or fails.
 *
 * <p>The buffer of a write must not change until it has been {@linkplain #reclaim reclaimed}.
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
     * Returns whether an early sync is advisable.
     *
     * @deprecated The store no longer syncs early, and does not call this method.
     */
    @Deprecated
    default boolean wantsSync() {
        return false;
    }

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
