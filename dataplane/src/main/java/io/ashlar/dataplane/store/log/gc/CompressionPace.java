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

    private int idleSeconds;
    private long writtenBytes;
    private long allowedBytes;
    private long backlogBytes;
    private boolean throttled;

    /** The passes that must begin before copied data is known to be compressed. */
    private int copyPasses;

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
        copyPasses = copy ? 2 : copyPasses;
        backlogBytes = fill < THROTTLE_FILL ? 0 : backlogBytes + bytes;
        throttled = backlogBytes >= MAX_BACKLOG_BYTES;
    }

    void worked(long bytes) {
        allowedBytes -= bytes;
        backlogBytes = Math.max(0, backlogBytes - bytes);
    }

    /**
     * Counts a rewritten page. Only its saving makes up for new data, but nothing waits for data
     * that does not compress.
     */
    void compressed(long plainBytes, long storedBytes) {
        long saved = plainBytes - storedBytes;
        allowedBytes -= plainBytes;
        backlogBytes = saved < plainBytes / 8 ? 0 : Math.max(0, backlogBytes - saved);
    }

    /** Called when a pass over all plain pages begins. */
    void passBegins() {
        copyPasses = Math.max(0, copyPasses - 1);
    }

    /** Cancels the backlog, because nothing can be compressed now. */
    void cancelBacklog() {
        backlogBytes = 0;
    }

    /** Returns whether the device works through a limited amount of plain data at full speed. */
    boolean catchesUp() {
        return copyPasses > 0 || idleSeconds == IDLE_SECONDS;
    }

    boolean mayWork(double fill) {
        return allowedBytes > 0 || catchesUp() || fill >= FULL_SPEED_FILL;
    }

    boolean throttles() {
        return backlogBytes > 0 && throttled;
    }
}
