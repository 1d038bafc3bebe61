package io.ashlar.dataplane.store.file;

import io.ashlar.dataplane.store.ReadLoop;
import java.lang.foreign.MemorySegment;
import org.jspecify.annotations.Nullable;

/**
 * Reads short ranges of a file with direct I/O, on the caller's event loop. It reports no errors:
 * the caller must read a range that it did not receive through the page cache.
 */
public interface AsyncReader {
    /** The maximum length of a range, in bytes: four blocks and their tags. */
    int MAX_BYTES = (16 << 10) + 32;

    /** Receives the bytes, which are valid only in that call, or null after a failure. */
    interface Listener {
        void accept(@Nullable MemorySegment bytes);
    }

    /**
     * Starts a read, or returns false. The file must stay open until it has ended.
     *
     * @param ended runs once, later, on the loop
     */
    boolean read(ReadLoop loop, long at, int length, Listener ended);
}
