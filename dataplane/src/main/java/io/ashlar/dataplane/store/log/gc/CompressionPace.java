package io.ashlar.dataplane.store.log.gc;

/**
 * Decides how fast a device compresses. Compression competes with clients for the CPU and the disk,
 * and is wasted on data that is soon overwritten. It therefore runs at full speed only if the
 * device is idle, if a mirror is being copied to it, or if space is needed.
 */
final class CompressionPace {

    /** The work in each second on a busy device. */
    static final long SLOW_BYTES = 2 << 20;

    static final int IDLE_SECONDS = 10;
    static final double FULL_SPEED_FILL = 0.7;

    /**
     * From this fill on, new data waits for compression, instead of being refused for space that it
     * will not need.
     */
    static final double THROTTLE_FILL = 0.85;

    static final long MAX_BACKLOG_BYTES = 1 << 20;

    /**
     * A write waits for the rewriting of at most this multiple of its size. Compression therefore
     * gets through a whole device of data that does not compress while the fill grows by about 6 %.
     */
    static final int MAX_WORK_FACTOR = 16;

    private int idleSeconds;
    private long writtenBytes;
    private long allowedBytes;
    private long backlogBytes;
    private boolean throttled;

    /** The copied data for which no page has been compressed yet. */
    private long copiedBytes;

    /** Called once a second. */
    void tick() {
        idleSeconds = Math.min(IDLE_SECONDS, idleSeconds + 1);
        writtenBytes = 0;
        allowedBytes = Math.min(0, Math.max(-SLOW_BYTES, allowedBytes)) + SLOW_BYTES;
    }

    /** Counts data that was written to any mirror. */
    void written(long bytes) {
        writtenBytes += bytes;
        if (writtenBytes > LogShrinker.BUSY_BYTES) {
            idleSeconds = 0;
        }
    }

    /** Counts new data that is to be compressed. */
    void arrived(long bytes, boolean copy, double fill) {
        copiedBytes += copy ? bytes : 0;
        backlogBytes = fill < THROTTLE_FILL ? 0 : backlogBytes + bytes;
        throttled = backlogBytes >= MAX_BACKLOG_BYTES;
    }

    void worked(long bytes) {
        allowedBytes -= bytes;
        backlogBytes = Math.max(0, backlogBytes - bytes);
    }

    /**
     * Counts a rewritten page. Its saving makes up for new data. A page that saves nothing makes up
     * for little, because the pages after it may still compress.
     */
    void compressed(long plainBytes, long savedBytes) {
        allowedBytes -= plainBytes;
        copiedBytes = Math.max(0, copiedBytes - plainBytes);
        backlogBytes =
                Math.max(0, backlogBytes - Math.max(savedBytes, plainBytes / MAX_WORK_FACTOR));
    }

    /** Called when no plain page is left. */
    void finished() {
        copiedBytes = 0;
    }

    /**
     * Releases the waiting writes, because nothing can be compressed now. A backlog below the limit
     * stays, or small writes between two passes would never add up to it.
     */
    void cancelBacklog() {
        if (throttled) {
            backlogBytes = 0;
        }
    }

    /** Returns whether the device works through a limited amount of plain data at full speed. */
    boolean catchesUp() {
        return copiedBytes > 0 || idleSeconds == IDLE_SECONDS;
    }

    boolean mayWork(double fill) {
        return allowedBytes > 0 || catchesUp() || fill >= FULL_SPEED_FILL;
    }

    boolean throttles() {
        return backlogBytes > 0 && throttled;
    }
}
