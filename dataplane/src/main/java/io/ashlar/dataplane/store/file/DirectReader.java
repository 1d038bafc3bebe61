package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;

/**
 * Reads a file with direct I/O. The kernel first writes back dirty pages of the range, and caches
 * nothing. Thread-safe; reads are serialized.
 */
final class DirectReader implements ByteSource, AutoCloseable {

    private static final int MIN_PIECE = 256 << 10;

    private final NativeFile file;
    private final int unit;

    /** The most bytes of one read, a multiple of the unit. */
    private final int piece;

    private final Arena arena = Arena.ofShared(); // used by different threads
    private final MemorySegment buffer;

    /**
     * Takes ownership of a file whose direct reads need this alignment. ZFS may ask for many MiB.
     */
    DirectReader(NativeFile file, int alignment) {
        this.file = file;
        this.unit = Math.ceilDiv(alignment, NativeFile.PAGE) * NativeFile.PAGE;
        this.piece = Math.ceilDiv(MIN_PIECE, unit) * unit;
        this.buffer = arena.allocate(piece, NativeFile.PAGE);
    }

    @Override
    public synchronized int read(ByteBuffer target, long at) throws IOException {
        if (!arena.scope().isAlive()) {
            throw new ClosedChannelException(); // the kernel would write to freed memory
        }
        int total = 0;
        while (target.hasRemaining()) {
            long from = (at + total) / unit * unit;
            int skip = (int) (at + total - from);
            int wanted = Math.min(piece, skip + target.remaining());
            long asked = Math.ceilDiv(wanted, unit) * (long) unit;
            int n = Math.min(file.read(buffer.asSlice(0, asked), from), wanted) - skip;
            if (n <= 0) {
                break;
            }
            target.put(buffer.asSlice(skip, n).asByteBuffer());
            total += n;
        }
        return total;
    }

    @Override
    public synchronized void close() {
        file.close();
        arena.close();
    }
}
