package io.ashlar.dataplane.front;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * Distributes the server's {@link ByteBudget} among the connections of one event loop in FIFO
 * order, so that no connection starves. When connections are waiting for bytes, the pool drops any
 * stalled connection that holds some. A connection is stalled if its client does not finish sending
 * a payload, or does not read its replies. Confined to its loop, except for the methods whose names
 * end in {@code Soon}.
 */
public final class BytePool {

    /** A connection on this loop that may hold bytes of the budget. */
    public interface Holder {

        /**
         * Returns whether the connection has held bytes without progress for {@code stallNanos};
         * see {@link StallDetector}.
         */
        boolean stalled(long nowNanos, long stallNanos);

        /** Closes the connection. */
        void dropStalled();
    }

    private final ByteBudget budget;
    private final Executor loop;
    private final ArrayDeque<Window> waiting = new ArrayDeque<>();
    private final Set<Holder> holders = new LinkedHashSet<>();
    private long checkedNanos = Long.MIN_VALUE / 2;

    public BytePool(ByteBudget budget, Executor loop) {
        this.budget = budget;
        this.loop = loop;
        budget.enter(this);
    }

    /**
     * Takes bytes for a connection's window that already holds {@code holds} bytes. If the bytes
     * are not free, the window is queued and woken later.
     */
    boolean take(Window window, long holds, long bytes) {
        long shared = budget.shared(holds, bytes);
        if (shared > 0 && !takeInTurn(window, shared) && !takeSpare(window, holds, shared)) {
            return false;
        }
        forget(window);
        budget.count(bytes);
        return true;
    }

    private boolean takeInTurn(Window window, long bytes) {
        boolean first = waiting.isEmpty() || waiting.peekFirst() == window;
        if (first && budget.take(this, bytes)) {
            return true;
        }
        if (!waiting.contains(window)) {
            waiting.add(window);
        }
        return false;
    }

    private boolean takeSpare(Window window, long holds, long bytes) {
        if (!mayUseSpare(holds) || !budget.takeSpare(bytes)) {
            return false;
        }
        window.tookSpare(bytes);
        waiting.remove(window);
        budget.wakeSpareWaiter(); // there may be enough for the next waiter
        return true;
    }

    /** Returns whether a connection holds no more than its private allowance. */
    private boolean mayUseSpare(long holds) {
        return budget.shared(0, holds) == 0;
    }

    /**
     * Releases bytes of a connection's window, which still holds {@code holds} bytes afterwards.
     */
    void give(Window window, long holds, long bytes) {
        budget.count(-bytes);
        long all = budget.shared(holds, bytes);
        long spare = window.givesSpare(all);
        if (spare > 0) {
            budget.giveSpare(spare);
        }
        long shared = all - spare;
        if (shared > 0) {
            budget.give(shared);
        }
    }

    /** Returns the server's budget. */
    public ByteBudget budget() {
        return budget;
    }

    /** Removes a window from the queue. */
    void forget(Window window) {
        if (waiting.remove(window)) {
            if (waiting.isEmpty()) {
                budget.forget(this);
            }
            wakeFirst();
        }
    }

    /** Registers a connection for stall checks. */
    public void enter(Holder holder) {
        holders.add(holder);
    }

    /** Unregisters a connection. */
    public void leave(Holder holder) {
        holders.remove(holder);
    }

    /** Drops the stalled connections of this loop. */
    void dropStalledSoon(long nowNanos, long stallNanos) {
        loop.execute(() -> dropOwn(nowNanos, stallNanos));
    }

    private void dropOwn(long nowNanos, long stallNanos) {
        if (nowNanos - checkedNanos < stallNanos / 4) {
            return;
        }
        checkedNanos = nowNanos;
        for (Holder holder : List.copyOf(holders)) {
            if (holder.stalled(nowNanos, stallNanos)) {
                holder.dropStalled();
            }
        }
    }

    /** Wakes the first waiting window that may use the spare share. */
    void wakeSpareWaiterSoon() {
        loop.execute(() ->
                waiting.stream()
                        .filter(window -> mayUseSpare(window.held()))
                        .findFirst()
                        .ifPresent(Window::wake));
    }

    /** Wakes the first waiting window. */
    void wakeSoon() {
        loop.execute(this::wakeFirst);
    }

    private void wakeFirst() {
        Window first = waiting.peekFirst();
        if (first != null) {
            first.wake();
        }
    }
}
