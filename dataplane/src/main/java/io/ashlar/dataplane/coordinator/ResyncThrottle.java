package io.ashlar.dataplane.coordinator;

/**
 * Gives client requests priority over a resync. While clients are active, the resync copies 16
 * blocks at a time, and then pauses for as long as that copy took. The resync thus uses at most
 * half of a device's time, on slow and fast devices alike, and a client request never waits behind
 * a large copy.
 */
public final class ResyncThrottle {

    private static final long IDLE_NANOS = 50_000_000;

    /** A copy that took longer has waited for a hung disk, and has not kept it busy. */
    private static final long MAX_PAUSE_NANOS = 1_000_000_000;

    private static final int BLOCKS_WHEN_BUSY = 16;
    private static final int BLOCKS_WHEN_IDLE = 256;
    private static final int COPIES_WHEN_IDLE = 4;

    private boolean asked;
    private long askedAt;
    private boolean begun;
    private long begunAt;
    private long delayUntil;

    /** Records a client request. */
    public void asked(long now) {
        asked = true;
        askedAt = now;
    }

    private boolean clientsActive(long now) {
        return asked && now - askedAt < IDLE_NANOS;
    }

    /** Whether another copy may start, given the number in flight. */
    public boolean mayBegin(int inFlight, long now) {
        return clientsActive(now)
                ? inFlight == 0 && (!begun || now - delayUntil >= 0)
                : inFlight < COPIES_WHEN_IDLE;
    }

    /** Returns the most blocks that the next copy may have. */
    public int blocks(long now) {
        return clientsActive(now) ? BLOCKS_WHEN_BUSY : BLOCKS_WHEN_IDLE;
    }

    /** Records the start of a copy. */
    public void begins(long now) {
        begun = true;
        begunAt = now;
        delayUntil = now;
    }

    /** Records that the last copy in flight has ended. */
    public void ended(long now) {
        delayUntil = now + Math.min(now - begunAt, MAX_PAUSE_NANOS);
    }
}
