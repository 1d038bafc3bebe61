package io.ashlar.dataplane.store.log.write;

import io.ashlar.dataplane.store.file.WriteBehind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Where batches of the log gather: aligned for direct I/O. While the disk reads the last ones from
 * there, the next has a window behind them, round and round.
 */
public final class BatchMemory {
    public static final int PAGE = 4 << 10;

    /** With fewer, a window at the start would hold the batch before it, and wait for that. */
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

    /** All of it, while the disk reads none. Each buffer has a page for zeros beyond its limit. */
    ByteBuffer whole() {
        start = 0;
        return memory.clear().limit(batchBytes);
    }

    /** The same, as soon as the disk reads none. */
    ByteBuffer awaitWhole() throws IOException {
        disk.settle();
        return whole();
    }

    /** The window behind the batch that the disk has been given, of so many bytes. */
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
