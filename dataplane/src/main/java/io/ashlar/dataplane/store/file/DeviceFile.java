package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.util.Optional;

/**
 * An open file of a device. I/O is positional. Reads and syncs may run concurrently with writes.
 */
public interface DeviceFile extends ByteSource, ByteSink, AutoCloseable {

    /** Returns the current length in bytes. */
    long size() throws IOException;

    /**
     * Returns a writer that may use direct I/O, for data that will not be read soon. Its writes
     * need a {@link #sync} like any others. Call this right after opening the file, because it
     * opens the path a second time, and the path could later refer to another file.
     */
    default WriteBehind uncached() {
        return WriteBehind.through(this);
    }

    /**
     * Preallocates a range without changing {@link #size}. Returns false only if the file system is
     * out of space; it returns true if preallocation is unsupported.
     */
    boolean reserve(long at, long length) throws IOException;

    /**
     * Reserves {@code bytes} of space for overwrites on a copy-on-write file system. Returns false
     * if some of that space cannot be reserved; the device must then count as full. The call is
     * cheap after it has returned true. Every call must pass the same {@code bytes}.
     */
    default boolean keepHeadroom(long bytes) {
        return true;
    }

    /** Truncates the file, which also frees the space preallocated beyond the new end. */
    void truncate(long length) throws IOException;

    /** Returns the number of bytes allocated to the file, including preallocated space. */
    long reserved();

    /**
     * Returns a reader that bypasses the page cache, or this file if direct I/O is unsupported.
     * Call it only on the device thread.
     */
    ByteSource onDisk();

    /**
     * Returns a non-blocking reader for the first {@code length} bytes, which need not exist yet.
     * Returns empty if the system does not support it. The reader is closed with this file.
     */
    Optional<CachedBytes> cached(long length);

    /**
     * Returns a reader for batches of direct reads, or empty if the system does not support them.
     * Like {@link #uncached}, call this right after opening the file. The reader is closed with
     * this file.
     */
    default Optional<BatchReader> batchReader() {
        return Optional.empty();
    }

    /** Like {@link #batchReader}, for short reads on event loops. */
    default Optional<AsyncReader> asyncReader() {
        return Optional.empty();
    }

    /** Blocks until every write that returned before this call is on stable storage. */
    void sync() throws IOException;

    @Override
    void close() throws IOException;
}
