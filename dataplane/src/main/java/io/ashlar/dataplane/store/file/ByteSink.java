package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Bytes that are written by their position. */
public interface ByteSink {
    /** Writes all that remains in {@code source}; the file grows if it must. */
    void write(ByteBuffer source, long at) throws IOException;
}
