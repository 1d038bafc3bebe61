package io.ashlar.dataplane.front;

/**
 * Limits the requests and payload bytes in flight on one connection. A request counts as in flight
 * from the arrival of its header until the socket has accepted its reply. While the window is full
 * the socket is not read, so TCP flow control slows the client. Confined to the connection's loop.
 *
 * <p>While the connection's writes wait for copies, the window is suspended: its bytes count
 * against the budget's waiting share, so that other connections can use the budget.
 */
public final class Window {

    private enum State {
        ACTIVE,
        SUSPENDED,
        RESUMING
    }

    private final int maxRequests;
    private final long maxBytes;
    private final BytePool pool;
    private final Runnable wake;

    private int requests;
    private long bytes;
    private long spare;

    /** The part of {@code bytes} that is in the waiting share. */
    private long waiting;

    /** Whether the waiting share was too full at the latest {@link #suspend}. */
    private boolean shareWasFull;

    private State state = State.ACTIVE;
    private boolean refused;
    private boolean closed;

    /**
     * Creates a window. {@code wake} runs, possibly spuriously, when a refused request may be
     * retried.
     */
    public Window(int maxRequests, long maxBytes, BytePool pool, Runnable wake) {
        this.maxRequests = maxRequests;
        this.maxBytes = maxBytes;
        this.pool = pool;
        this.wake = wake;
    }

    /**
     * Reserves space for one request. If there is none, the connection is woken later.
     *
     * @param willWait whether the window is suspended, and the request cannot complete before it
     *     resumes
     */
    public boolean take(long cost, boolean willWait) {
        boolean fits =
                state != State.RESUMING
                        && requests < maxRequests
                        && (bytes == 0 || bytes + cost <= maxBytes);
        if (!fits || !(willWait ? takeWaiting(cost) : pool.take(this, held(), cost))) {
            refused = true;
            return false;
        }
        refused = false;
        requests++;
        bytes += cost;
        return true;
    }

    private boolean takeWaiting(long cost) {
        if (pool.budget().shared(held(), cost) == 0) {
            return pool.take(this, held(), cost);
        }
        pool.forget(this);
        if (!pool.budget().takeWaitingForNew(held() + cost)) {
            return false;
        }
        leaveBudget();
        waiting += cost;
        return true;
    }

    /**
     * Moves the bytes in flight to the waiting share. They stay in the budget if that share is
     * full.
     */
    public void suspend() {
        if (state == State.RESUMING || closed) {
            return;
        }
        state = State.SUSPENDED;
        shareWasFull = !pool.budget().takeWaiting(held());
        if (!shareWasFull) {
            leaveBudget();
        }
        if (refused) {
            wake();
        }
    }

    /** Repeats a {@link #suspend} that found the waiting share full. Call it periodically. */
    public void retrySuspend() {
        if (suspended() && shareWasFull) {
            suspend();
        }
    }

    private void leaveBudget() {
        long moved = held();
        waiting = bytes;
        pool.give(this, 0, moved);
    }

    /**
     * Moves the bytes back to the budget, which limits what the server sends to the mirrors. If
     * they are not free, the window admits no request, and is woken when the call may be repeated.
     */
    public boolean resume() {
        if (state == State.ACTIVE) {
            return true;
        }
        state = State.RESUMING;
        if (!pool.take(this, held(), waiting)) {
            return false;
        }
        pool.budget().giveWaiting(waiting);
        waiting = 0;
        state = State.ACTIVE;
        wake();
        return true;
    }

    public boolean suspended() {
        return state == State.SUSPENDED;
    }

    public boolean resuming() {
        return state == State.RESUMING;
    }

    /** Releases the space of one request. */
    public void give(long cost) {
        give(1, cost);
    }

    /** Releases the space of several requests. */
    public void give(int count, long cost) {
        if (closed) {
            return;
        }
        requests -= count;
        long ofWaiting = Math.max(0, cost - held());
        bytes -= cost;
        if (ofWaiting > 0) {
            waiting -= ofWaiting;
            pool.budget().giveWaiting(ofWaiting);
        }
        pool.give(this, held(), cost - ofWaiting);
        if (refused) {
            wake();
        }
    }

    /** Releases all remaining space, including that of unanswered requests. */
    void close() {
        give(requests, bytes);
        closed = true;
    }

    /** Returns the payload bytes in flight, except those in the waiting share. */
    long held() {
        return bytes - waiting;
    }

    /** Records that {@code count} of its bytes came from the spare share. */
    void tookSpare(long count) {
        spare += count;
    }

    /** Returns how many of the released bytes go to the spare share, which is refilled first. */
    long givesSpare(long count) {
        long given = Math.min(spare, count);
        spare -= given;
        return given;
    }

    /** Returns the pool that supplies its bytes. */
    public BytePool pool() {
        return pool;
    }

    /** Returns whether no request is in flight. */
    public boolean idle() {
        return requests == 0;
    }

    /** Stops waiting for space for a refused request. */
    public void leave() {
        refused = false;
        pool.forget(this);
    }

    void wake() {
        wake.run();
    }
}
