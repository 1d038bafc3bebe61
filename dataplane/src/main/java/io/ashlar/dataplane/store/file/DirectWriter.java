package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Writes a file with direct I/O where that works and pays. What it leaves, the caller writes
 * through the page cache, and so learns of a disk that is full or broken. One thread at a time.
 *
 * <p>The kernel keeps both ways coherent: it writes the cached pages of the range first, and drops
 * them before and after. That holds as long as no other write runs meanwhile.
 */
final class DirectWriter implements AutoCloseable {
    private final NativeFile file;
    private final DirectPace pace = new DirectPace();

    /**
     * Opens {@code path} once more.
     *
     * @throws IOException if its file system knows no direct I/O
     */
    DirectWriter(Path path) throws IOException {
        this.file = NativeFile.openToWriteDirect(path);
    }

    /**
     * Writes the beginning of what remains in {@code source}: mostly all of it, or nothing.
     *
     * @param length of the file now
     */
    int write(ByteBuffer source, long at, long length) {
        int bytes = source.remaining();
        if (!source.isDirect() || !pace.admits(bytes)) {
            return 0;
        }
        long start = System.nanoTime();
        // When a write beyond the end fails, ext4 frees all that was set aside there (P8).
        boolean within = at + bytes <= length || file.extend(at, bytes);
        int written = within ? file.write(MemorySegment.ofBuffer(source), at) : -1;
        if (written < 0) {
            pace.pause();
            return 0;
        }
        pace.took(System.nanoTime() - start, bytes);
        source.position(source.position() + written);
        return written;
    }

    @Override
    public void close() {
        file.close();
    }
}
