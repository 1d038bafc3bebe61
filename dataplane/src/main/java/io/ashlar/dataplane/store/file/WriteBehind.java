package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Takes writes, and returns while the disk still works on them. They go on when the process is
 * killed. Reads of the file see them, and its next sync covers them or fails.
 *
 * <p>The memory of a write must stay as it is until it is {@linkplain #reclaim reclaimed}.
 */
public interface WriteBehind extends ByteSink {

    /**
     * Returns once no write needs what remains in {@code memory}.
     *
     * @throws IOException if any write is lost
     */
    default void reclaim(ByteBuffer memory) throws IOException {}
}
