package io.ashlar.dataplane.nbd;

/**
 * Limits the requests and payload bytes in flight on one connection. A request counts as in flight
 * from the arrival of its header until the socket has accepted its reply. While the window is full
 * the socket is not read, so TCP flow control slows the client. Confined to the connection's loop.
 */
final class Window {

    private final int maxRequests;
    private final long maxBytes;
    private final BytePool pool;
    private final Runnable wake;

    private int requests;
    private long bytes;
    private long spare;
    private boolean refused;
    private boolean closed;

    /**
     * Creates a window. {@code wake} runs, possibly spuriously, when a refused request may be
     * retried.
     */
    Window(int maxRequests, long maxBytes, BytePool pool, Runnable wake) {
        this.maxRequests = maxRequests;
        this.maxBytes = maxBytes;
        this.pool = pool;
        this.wake = wake;
    }

    /** Reserves space for one request. If there is none, the connection is woken later. */
    boolean take(long cost) {
        boolean fits = requests < maxRequests && (bytes == 0 || bytes + cost <= maxBytes);
        if (!fits || !pool.take(this, bytes, cost)) {
            refused = true;
            return false;
        }
        refused = false;
        requests++;
        bytes += cost;
        return true;
    }

    /** Releases the space of one request. */
    void give(long cost) {
        give(1, cost);
    }

    /** Releases the space of several requests. */
    void give(int count, long cost) {
        if (closed) {
            return;
        }
        requests -= count;
        bytes -= cost;
        pool.give(this, bytes, cost);
        if (refused) {
            wake();
        }
    }

    /** Releases all remaining space, including that of unanswered requests. */
    void close() {
        give(requests, bytes);
        closed = true;
    }

    /** Returns the payload bytes in flight. */
    long held() {
        return bytes;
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
    BytePool pool() {
        return pool;
    }

    /** Returns whether no request is in flight. */
    boolean idle() {
        return requests == 0;
    }

    /** Stops waiting for space for a refused request. */
    void leave() {
        refused = false;
        pool.forget(this);
    }

    void wake() {
        wake.run();
    }
}
