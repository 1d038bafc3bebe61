package io.ashlar.dataplane.coordinator;

/**
 * Clients first: while they ask for something, a resync copies little at once, one thing at a time,
 * and rests after each as long as it took. So it takes at most half of what it would, on a slow
 * device as on a fast one, and what a client has to wait for behind it is short.
 */
public final class ResyncThrottle {

    private static final long IDLE_NANOS = 50_000_000;
    private static final int BLOCKS_WHEN_BUSY = 16;
    private static final int BLOCKS_WHEN_IDLE = 256;
    private static final int COPIES_WHEN_IDLE = 4;

    private boolean asked;
    private long askedAt;
    private boolean begun;
    private long begunAt;
    private long delayUntil;

    /** A client asked for something. */
    public void asked(long now) {
        asked = true;
        askedAt = now;
    }

    private boolean clientsActive(long now) {
        return asked && now - askedAt < IDLE_NANOS;
    }

    /** Whether a copy may begin beside those that are under way. */
    public boolean mayBegin(int inFlight, long now) {
        return clientsActive(now)
                ? inFlight == 0 && (!begun || now - delayUntil >= 0)
                : inFlight < COPIES_WHEN_IDLE;
    }

    /** How many blocks it may have. */
    public int blocks(long now) {
        return clientsActive(now) ? BLOCKS_WHEN_BUSY : BLOCKS_WHEN_IDLE;
    }

    /** A copy begins. */
    public void begins(long now) {
        begun = true;
        begunAt = now;
        delayUntil = now;
    }

    /** The last copy that was under way has ended. */
    public void ended(long now) {
        delayUntil = now + (now - begunAt);
    }
}
