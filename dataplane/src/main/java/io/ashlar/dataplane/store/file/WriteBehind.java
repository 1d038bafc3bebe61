package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Takes writes, and may return while the disk still works on them. They go on when the process is
 * killed. Reads of the file see them, and its next sync covers them or fails.
 *
 * <p>The memory of a write must stay as it is until it is {@linkplain #reclaim reclaimed}.
 */
public interface WriteBehind {

    /** One that queues nothing. */
    static WriteBehind through(ByteSink cache) {
        return (source, at) -> {
            cache.write(source, at);
            return false;
        };
    }

    /**
     * Writes all that remains in {@code source}; the file grows if it must.
     *
     * @return whether it was queued; if not, it is in the page cache, and none is under way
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
     * Returns once no write needs what remains in {@code memory}.
     *
     * @throws IOException if any write is lost
     */
    default void reclaim(ByteBuffer memory) throws IOException {}

    /**
     * Returns when none is under way.
     *
     * @throws IOException if any write is lost
     */
    default void settle() throws IOException {}
}
