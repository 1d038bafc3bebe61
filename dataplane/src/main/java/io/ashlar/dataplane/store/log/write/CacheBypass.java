package io.ashlar.dataplane.store.log.write;

import io.ashlar.common.id.MirrorId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Picks the batches that are written past the page cache: large ones, of long records, for mirrors
 * that nobody reads. The cache would cost them a copy, new memory and the writing back, and push
 * out what is read. On the device's thread, but for {@link #expectReads}.
 */
public final class CacheBypass {
    /** Shorter writes give no reason: their clients count microseconds. A few may travel along. */
    private static final int LONG_RECORD_BYTES = 32 << 10;

    /** A smaller batch is not worth a trip of its own to the disk. */
    private static final int LARGE_BATCH_BYTES = 128 << 10;

    /** So many smaller ones follow a large one: each change of the way costs such a trip, too. */
    static final int FOLLOWERS = 8;

    /** So much in long records, without one read, is a restore or a copy: nobody reads it soon. */
    static final long STREAM_BYTES = 64L << 20;

    /** What each mirror was given in long records since it was last read. */
    private final Map<MirrorId, Long> unread = new ConcurrentHashMap<>();

    /** Of the batch that is being gathered: what needs no cache. */
    private long bulkBytes;

    /** Batches taken since the last large one, that included; 0 once one was not. */
    private int streak;

    /** See {@code DeviceStore}; from any thread. */
    public void expectReads(MirrorId mirror, boolean expected) {
        if (expected) {
            unread.remove(mirror);
        } else {
            unread.put(mirror, STREAM_BYTES);
        }
    }

    /** The batch has one more change, with so many bytes of blocks. */
    public void recordAppend(MirrorId mirror, int bytes) {
        if (bytes >= LONG_RECORD_BYTES
                && unread.merge(mirror, (long) bytes, Long::sum) > STREAM_BYTES) {
            bulkBytes += bytes;
        }
    }

    /** Whether the batch, of so many bytes in all, goes past the cache; the next one begins. */
    boolean bypasses(int batchBytes) {
        boolean bulk = bulkBytes >= batchBytes - batchBytes / 8;
        bulkBytes = 0;
        if (bulk && batchBytes >= LARGE_BATCH_BYTES) {
            streak = 1;
        } else {
            streak = bulk && streak > 0 && streak <= FOLLOWERS ? streak + 1 : 0;
        }
        return streak > 0;
    }
}
