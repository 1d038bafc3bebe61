package io.ashlar.dataplane.store.log.write;

import io.ashlar.dataplane.store.file.WriteBehind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The buffer in which batches of log records are assembled, aligned for direct I/O. Memory that a
 * direct write is still using must not be overwritten. So while such writes are in flight, the
 * buffer is used as a ring, and the next batch is assembled in the region (window) after theirs.
 */
public final class BatchMemory {
    public static final int PAGE = 4 << 10;

    /**
     * The ratio of the buffer's size to a window's size. With larger windows, a window that wraps
     * around would overlap the previous batch, and would have to wait for its write.
     */
    private static final int WINDOWS = 3;

    private final WriteBehind disk;
    private final int batchBytes;
    private final int windowBytes;
    private final ByteBuffer memory;
    private int start;

    BatchMemory(WriteBehind disk, int batchBytes) {
        this.disk = disk;
        this.batchBytes = batchBytes;
        this.windowBytes = batchBytes / WINDOWS & -PAGE;
        this.memory =
                ByteBuffer.allocateDirect(batchBytes + 3 * PAGE)
                        .alignedSlice(PAGE)
                        .order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Returns the entire buffer; no write may be in flight. Every returned buffer has one spare
     * page beyond its limit, for padding.
     */
    ByteBuffer whole() {
        start = 0;
        return memory.clear().limit(batchBytes);
    }

    /** Waits for all writes in flight, then returns the entire buffer. */
    ByteBuffer awaitWhole() throws IOException {
        disk.settle();
        return whole();
    }

    /** Returns the window behind the batch that was just submitted, once no write uses it. */
    ByteBuffer awaitNext(int submittedBytes) throws IOException {
        start += Math.ceilDiv(submittedBytes, PAGE) * PAGE;
        if (start + windowBytes > batchBytes) {
            start = 0;
        }
        ByteBuffer window = memory.clear().slice(start, windowBytes + PAGE);
        disk.reclaim(window);
        return window.order(ByteOrder.LITTLE_ENDIAN).limit(windowBytes);
    }
}
