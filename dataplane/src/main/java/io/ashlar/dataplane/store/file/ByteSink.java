package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A destination for positional writes. */
public interface ByteSink {
    /**
     * Writes the remaining bytes of {@code source} at an offset, extending the file if necessary.
     */
    void write(ByteBuffer source, long at) throws IOException;
}
