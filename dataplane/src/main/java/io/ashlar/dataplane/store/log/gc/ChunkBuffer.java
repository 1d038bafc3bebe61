package io.ashlar.dataplane.store.log.gc;

import io.ashlar.dataplane.store.file.ByteSource;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The bytes of a {@link Chunk}. The buffer is filled from the log as the records are parsed, so
 * that each byte is read once. Bytes beyond the buffer, or after a read error, come from the log.
 */
final class ChunkBuffer implements ByteSource {

    /** The minimum length of a read. Up to this much is read in vain at the end of a chunk. */
    private static final int READ_BYTES = 256 << 10;

    private final ByteSource log;
    private final long start;
    private final byte[] bytes;
    private int limit;
    private int filled;

    ChunkBuffer(ByteSource log, Chunk.Start start, byte[] bytes) {
        this.log = log;
        this.start = start.at();
        this.bytes = bytes;
        // The next segment may be receiving direct writes, and must not be read.
        this.limit = Math.clamp(start.segmentEnd() - start.at(), 0, bytes.length);
    }

    byte[] array() {
        return bytes;
    }

    /** Reads the log up to an offset, as far as it fits and is readable. */
    void fillTo(long end) throws IOException {
        if (filled < Math.min(end - start, limit)) {
            int length = Math.clamp(Math.max(end - start - filled, READ_BYTES), 0, limit - filled);
            int read = log.read(ByteBuffer.wrap(bytes, filled, length), start + filled);
            filled += read;
            if (read < length) {
                limit = filled;
            }
        }
    }

    /** Fills {@code target} from the buffer, or returns false if that lacks some of the bytes. */
    boolean copy(ByteBuffer target, long at) {
        if (at - start + target.remaining() > filled) {
            return false;
        }
        target.put(bytes, (int) (at - start), target.remaining());
        return true;
    }

    @Override
    public int read(ByteBuffer target, long at) throws IOException {
        int length = target.remaining();
        fillTo(at + length);
        return copy(target, at) ? length : log.read(target, at);
    }
}
