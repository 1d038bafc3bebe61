package io.ashlar.dataplane.store.file;

/** Reads a file from the page cache without blocking. Thread-safe. */
public interface CachedBytes {

    /** The maximum length of one read, in bytes. */
    int MOST = 64 << 10;

    /** Receives the bytes of a read. The array is reused as soon as the call returns. */
    interface Sink {
        void take(byte[] bytes);
    }

    /**
     * Passes the range to the sink, starting at index 0, if all of it is cached. Otherwise returns
     * false, normally without starting disk I/O.
     */
    boolean read(int length, long at, Sink sink);

    /**
     * Like {@link #read}, but starts fetching missing pages from the disk, which may block briefly.
     */
    boolean fetch(int length, long at, Sink sink);
}
