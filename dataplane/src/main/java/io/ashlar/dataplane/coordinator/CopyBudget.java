package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;

/**
 * How fast background copying may go: a token bucket in bytes, refilled by time that is passed in.
 * Holds at most a tenth of a second's worth, so that a pause is not followed by a burst.
 *
 * <p>And how much of it may be under way: what is held in memory, here and at the mirrors, must not
 * grow with the number of extents that are copied.
 */
public final class CopyBudget {

    private static final double NANOS = 1e9;

    /** So many blocks may be under way for all resyncs of a server together: 16 MiB. */
    private static final int MAX_BLOCKS = 4096;

    private long bytesPerSecond;
    private int resyncs;
    private int others;
    private double capacity;
    private double tokens;
    private long refilledAt;

    /**
     * Full at the start.
     *
     * @param bytesPerSecond at least 1
     * @param now nanoseconds of the monotonic clock
     */
    public CopyBudget(long bytesPerSecond, long now) {
        this.bytesPerSecond = bytesPerSecond;
        this.capacity = bytesPerSecond / 10.0;
        this.tokens = capacity;
        this.refilledAt = now;
    }

    /** Changes the rate, from now on; credit and debt stay. */
    public void rate(long bytes, long now) {
        if (bytes != bytesPerSecond) {
            refill(now);
            bytesPerSecond = bytes;
            capacity = bytes / 10.0;
        }
    }

    private void refill(long now) {
        tokens = Math.min(capacity, tokens + (now - refilledAt) / NANOS * bytesPerSecond);
        refilledAt = now;
    }

    /** Whether there is any credit. */
    public boolean any(long now) {
        refill(now);
        return tokens > 0;
    }

    /** Takes the right to copy some bytes if there is any credit; the debt delays the next. */
    public boolean take(long bytes, long now) {
        if (!any(now)) {
            return false;
        }
        tokens -= bytes;
        return true;
    }

    /** A resync begins. */
    public void begins() {
        resyncs++;
    }

    /** A resync is over. */
    public void ends() {
        resyncs--;
    }

    /** How many there are now. */
    public int resyncs() {
        return resyncs;
    }

    /** How many there are of the server's other volumes. */
    public void others(int count) {
        others = count;
    }

    /** How many blocks one copy may have. */
    public int blocks() {
        return Math.max(1, MAX_BLOCKS / Math.max(1, resyncs + others));
    }

    /** Whether a resync may begin a copy of a page beside those that it has under way. */
    public boolean mayBegin(int inFlight) {
        return inFlight == 0 || (inFlight + 1) * Blocks.PER_PAGE <= blocks();
    }
}
