package io.ashlar.dataplane.coordinator;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.PageImage;

/**
 * Limits the rate of background copying with a token bucket, in bytes. The bucket holds at most 0.1
 * s of tokens, so a pause is not followed by a burst. The caller passes in the time.
 *
 * <p>It also limits the bytes in flight, so that memory use here and on the mirrors does not grow
 * with the number of extents being copied.
 */
public final class CopyBudget {

    private static final double NANOS = 1e9;

    /** The most blocks in flight for all resyncs of a server: 16 MiB. */
    private static final int MAX_BLOCKS = 4096;

    /** With their old versions, the blocks in flight may be this many times as large. */
    private static final int VERSIONS_FACTOR = 4;

    /** What a version without data costs: the size of its entry in a block map. */
    private static final int ENTRY_BYTES = 16;

    private final ListPermits permits;
    private long bytesPerSecond;
    private int resyncs;
    private int others;
    private double capacity;
    private double tokens;
    private long refilledAt;
    private long charges;

    /**
     * Creates a full bucket for a volume that shares these permits with the server's others.
     *
     * @param bytesPerSecond the rate, at least 1
     * @param now the time of the monotonic clock, in nanoseconds
     */
    public CopyBudget(long bytesPerSecond, long now, ListPermits permits) {
        this.permits = permits;
        this.bytesPerSecond = bytesPerSecond;
        this.capacity = bytesPerSecond / 10.0;
        this.tokens = capacity;
        this.refilledAt = now;
    }

    ListPermits permits() {
        return permits;
    }

    /** Changes the rate. The current token balance, positive or negative, is kept. */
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

    /** Whether the bucket has any tokens. */
    public boolean any(long now) {
        refill(now);
        return tokens > 0;
    }

    /**
     * Takes tokens for {@code bytes} unless the bucket is empty. The balance may go negative, which
     * delays the next copy.
     */
    public boolean take(long bytes, long now) {
        if (!any(now)) {
            return false;
        }
        tokens -= bytes;
        return true;
    }

    /** Takes tokens for a copy that was admitted earlier, even if the bucket is empty by now. */
    void charge(long bytes, long now) {
        charges++;
        refill(now);
        tokens -= bytes;
    }

    /** Returns how many copies were charged so far. */
    long charges() {
        return charges;
    }

    /**
     * Corrects the charge for a page that has been read: holes cost next to nothing, and old
     * versions cost extra.
     */
    void correct(long charged, PageImage image, long now) {
        int withData = image.data().blocks();
        refund(
                charged
                        - (long) withData * Blocks.SIZE
                        - (long) (image.kinds().length - withData) * ENTRY_BYTES,
                now);
    }

    /** Gives back the tokens for a page that was discarded. */
    void refund(long bytes, long now) {
        tokens += bytes;
        refill(now);
    }

    /** Counts a resync that has started. */
    public void begins() {
        resyncs++;
    }

    /** Counts a resync that has ended. */
    public void ends() {
        resyncs--;
    }

    /** Returns the number of running resyncs of this volume. */
    public int resyncs() {
        return resyncs;
    }

    /** Sets the number of running resyncs of the server's other volumes. */
    public void others(int count) {
        others = count;
    }

    /** Returns the most blocks that one resync may have in flight. */
    public int blocks() {
        return Math.max(1, MAX_BLOCKS / Math.max(1, resyncs + others));
    }

    /**
     * Like {@link #blocks()}, if each block may have this many versions. A mirror never returns
     * more than a page of them.
     */
    int blocks(int versions) {
        int share = VERSIONS_FACTOR * blocks();
        return share >= Blocks.PER_PAGE ? blocks() : Math.clamp(share / versions, 1, blocks());
    }

    /** Whether a resync with this many page copies in flight may start another. */
    public boolean mayBegin(int inFlight) {
        return inFlight == 0 || (inFlight + 1) * Blocks.PER_PAGE <= blocks();
    }
}
