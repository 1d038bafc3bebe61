package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A source for positional reads. */
public interface ByteSource {

    /**
     * Reads until {@code target} is full or the file ends, and returns the number of bytes read.
     */
    int read(ByteBuffer target, long at) throws IOException;

    /**
     * Returns a view that turns read errors into short reads. Callers then treat an unreadable
     * sector like a checksum mismatch, and repair it the same way. A disk that has failed
     * completely is detected at the next write or sync.
     */
    default ByteSource legible() {
        return (target, at) -> {
            int from = target.position();
            try {
                read(target, at);
            } catch (IOException e) {
                // The bytes that were read before the error are valid.
            }
            return target.position() - from;
        };
    }
}
