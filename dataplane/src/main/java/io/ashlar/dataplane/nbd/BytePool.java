package io.ashlar.dataplane.nbd;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * What the connections of one event loop take of the {@link ByteBudget}, in the order of asking, so
 * that no connection starves another. Who holds bytes for a payload that it does not send, or in
 * replies that it does not read, keeps them only as long as nobody waits for them. Confined to its
 * loop, but for the methods that say {@code Soon}.
 */
final class BytePool {

    /** A connection of the loop. */
    interface Holder {

        /**
         * Looks whether it holds bytes that have hardly moved for so long; see {@link
         * StallDetector}.
         */
        boolean stalled(long nowNanos, long stallNanos);

        /** Closes it. */
        void dropStalled();
    }

    private final ByteBudget budget;
    private final Executor loop;
    private final ArrayDeque<Window> waiting = new ArrayDeque<>();
    private final Set<Holder> holders = new LinkedHashSet<>();
    private long checkedNanos = Long.MIN_VALUE / 2;

    BytePool(ByteBudget budget, Executor loop) {
        this.budget = budget;
        this.loop = loop;
        budget.enter(this);
    }

    /**
     * Takes bytes for a window that holds some; if they are not free, it is woken when its turn has
     * come.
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
        budget.wakeSpareWaiter(); // there may be room for the next
        return true;
    }

    /** Whether a connection holds only what is its own. */
    private boolean mayUseSpare(long holds) {
        return budget.shared(0, holds) == 0;
    }

    /** Returns bytes of a window that goes on holding some. */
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

    /** The window does not wait any more. */
    void forget(Window window) {
        if (waiting.remove(window)) {
            if (waiting.isEmpty()) {
                budget.forget(this);
            }
            wakeFirst();
        }
    }

    /** A connection may hold bytes from now on. */
    void enter(Holder holder) {
        holders.add(holder);
    }

    /** It will not any more. */
    void leave(Holder holder) {
        holders.remove(holder);
    }

    /**
     * While somebody waits for bytes, drops those who sit on theirs, on whatever loop. To be called
     * more often than {@code stallNanos}; a loop looks four times in it at most, whoever calls.
     */
    void dropStalled(long nowNanos, long stallNanos) {
        budget.dropStalled(nowNanos, stallNanos);
    }

    /** Drops those of this loop. */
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

    /** The first of those who may take of the spare share may ask again. */
    void wakeSpareWaiterSoon() {
        loop.execute(() ->
                waiting.stream()
                        .filter(window -> mayUseSpare(window.held()))
                        .findFirst()
                        .ifPresent(Window::wake));
    }

    /** The first in line may ask again. */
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
