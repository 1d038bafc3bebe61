package io.ashlar.dataplane.store.file;

import io.ashlar.common.error.Reason;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a file with direct I/O where that works and pays. What it leaves, the caller writes
 * through the page cache, and so learns of a disk that is full or broken. One thread at a time.
 *
 * <p>The kernel keeps both ways coherent: it writes the cached pages of the range first, and drops
 * them before and after. That holds as long as no other write runs meanwhile.
 */
final class DirectWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DirectWriter.class);

    private final Path path;
    private final DirectPace pace = new DirectPace();
    private @Nullable NativeFile file;

    /** Opens {@code path} once more when it is first needed. */
    DirectWriter(Path path) {
        this.path = path;
    }

    /** Writes the beginning of what remains in {@code source}: mostly all of it, or nothing. */
    int write(ByteBuffer source, long at) {
        int bytes = source.remaining();
        if (!source.isDirect() || !pace.admits(bytes)) {
            return 0;
        }
        long start = System.nanoTime();
        int written = attempt(MemorySegment.ofBuffer(source), at);
        if (written < 0) {
            pace.pause();
            return 0;
        }
        pace.took(System.nanoTime() - start, bytes);
        source.position(source.position() + written);
        return written;
    }

    private int attempt(MemorySegment bytes, long at) {
        try {
            if (file == null) {
                file = NativeFile.openToWriteDirect(path);
            }
            return file.write(bytes, at);
        } catch (IOException | LinkageError e) {
            LOG.debug("{} is written through the page cache: {}", path, Reason.of(e));
            return -1;
        }
    }

    @Override
    public void close() throws IOException {
        NativeFile open = file;
        file = null; // closed once, however often this is
        if (open != null) {
            open.close();
        }
    }
}
