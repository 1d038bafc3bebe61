package io.ashlar.dataplane.store.log.write;

import io.ashlar.common.id.MirrorId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides which batches of log records are written with direct I/O. It selects large batches that
 * consist mostly of long writes to mirrors that clients are not reading. Writing such data through
 * the page cache would cost a copy, page allocation and writeback, and would evict data that
 * clients do read. Runs on the device thread, except for {@link #expectReads}.
 */
public final class CacheBypass {
    /**
     * The size from which a record counts as long. Shorter writes are latency-sensitive, and may
     * make up at most an eighth of a direct batch.
     */
    private static final int LONG_RECORD_BYTES = 32 << 10;

    /** A smaller batch is not worth a separate disk request. */
    private static final int LARGE_BATCH_BYTES = 128 << 10;

    /**
     * How many smaller batches after a large one also use direct I/O. Switching back to buffered
     * writes would cost a disk request too.
     */
    static final int FOLLOWERS = 8;

    /** This many bytes of long records without a read indicate a restore or a bulk copy. */
    static final long STREAM_BYTES = 64L << 20;

    /** For each mirror, the bytes of long records since its last read. */
    private final Map<MirrorId, Long> unread = new ConcurrentHashMap<>();

    /** The bytes in the current batch that do not need caching. */
    private long bulkBytes;

    /**
     * The number of direct batches since the last large one, including it; 0 after a buffered
     * batch.
     */
    private int streak;

    /** See {@code DeviceStore.expectReads}. Thread-safe. */
    public void expectReads(MirrorId mirror, boolean expected) {
        if (expected) {
            unread.remove(mirror);
        } else {
            unread.put(mirror, STREAM_BYTES);
        }
    }

    /** Counts a record with this payload size in the current batch. */
    public void recordAppend(MirrorId mirror, int bytes) {
        if (bytes >= LONG_RECORD_BYTES
                && unread.merge(mirror, (long) bytes, Long::sum) > STREAM_BYTES) {
            bulkBytes += bytes;
        }
    }

    /**
     * Returns whether the current batch should use direct I/O, and starts counting the next batch.
     */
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
