package io.ashlar.dataplane.store.log;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.value.Copy;

/**
 * The limits and settings of an open device.
 *
 * @param batchBytes the size of the write buffer, which is also the size of the largest batch
 * @param dirtyBytes the number of unsynced bytes at which the device starts a sync on its own; this
 *     bounds the duration of a sync
 * @param checkpointBytes the number of log bytes between checkpoints; this bounds the replay at
 *     recovery
 * @param aheadBytes how many bytes beyond the log's end to fill with zeros in advance, if that part
 *     of the file was never written. This speeds up small syncs; 0 disables it
 * @param mapPages the device's share of the cache of block map pages, in off-heap memory. Each
 *     takes 4 KiB and describes 1 MiB of data. When all are dirty, writes wait for a checkpoint
 * @param readThreads the number of threads for concurrent reads
 * @param directWrites whether large batches may bypass the page cache with direct I/O
 */
public record LogOptions(
        int batchBytes,
        long dirtyBytes,
        long checkpointBytes,
        int aheadBytes,
        int mapPages,
        int readThreads,
        boolean directWrites) {

    /** The defaults for a storage server. */
    public static final LogOptions DEFAULT =
            new LogOptions(4 << 20, 32L << 20, 512L << 20, 1 << 20, 1 << 14, 16, true);

    /** Returns a copy with direct writes enabled or disabled. */
    public LogOptions withDirectWrites(boolean enabled) {
        return Copy.of(LogOptions.class, this).with(LogOptions::directWrites, enabled).build();
    }

    /** Returns a copy with this much memory for block maps, but at least 1 MiB. */
    public LogOptions withMapBytes(long bytes) {
        int pages = Math.clamp(bytes >>> Blocks.SHIFT, 256, Integer.MAX_VALUE);
        return Copy.of(LogOptions.class, this).with(LogOptions::mapPages, pages).build();
    }

    /** Checks the bounds. */
    public LogOptions {
        if (batchBytes < 1 << 12
                || dirtyBytes < 1
                || checkpointBytes < 1
                || aheadBytes < 0
                || mapPages < 1
                || readThreads < 1) {
            throw new IllegalArgumentException(
                    "batch %s, dirty %s, checkpoint %s, ahead %s, pages %s, threads %s"
                            .formatted(
                                    batchBytes,
                                    dirtyBytes,
                                    checkpointBytes,
                                    aheadBytes,
                                    mapPages,
                                    readThreads));
        }
    }
}
