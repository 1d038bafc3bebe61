package io.ashlar.ops.backup.store;

import io.ashlar.common.objects.ObjectStore;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The backup stores of a daemon whose jobs take turns, such as a runner. It keeps a store that
 * hangs from delaying the jobs of other stores again and again: each store has a {@link
 * StoreBreaker}, and retries end early while other jobs wait. Thread-safe.
 */
public final class SharedStores {
    private static final ScopedValue<SharedStores> CURRENT = ScopedValue.newInstance();

    private final Map<String, StoreBreaker> breakers = new ConcurrentHashMap<>();
    private final BooleanSupplier othersWait;
    private final StoreBreaker.Timing timing;

    /** {@code othersWait} says whether blocked jobs may be keeping another from starting. */
    public SharedStores(BooleanSupplier othersWait) {
        this(othersWait, StoreBreaker.Timing.DEFAULT);
    }

    SharedStores(BooleanSupplier othersWait, StoreBreaker.Timing timing) {
        this.othersWait = othersWait;
        this.timing = timing;
    }

    /** Runs {@code work}. The stores that it opens on this thread are among the shared ones. */
    public <T> T use(Supplier<T> work) {
        return ScopedValue.where(CURRENT, this).call(work::get);
    }

    /**
     * The number of stores in use that have stopped answering, and have not answered a probe since.
     */
    public int unresponsive() {
        return (int) breakers.values().stream().filter(StoreBreaker::isOpen).count();
    }

    /** Whether the current thread is within {@link #use}. */
    static boolean inUse() {
        return CURRENT.isBound();
    }

    /** Opens a store, as a shared one if the current thread is within {@link #use}. */
    static ObjectStore open(String location, Supplier<ObjectStore> opener) {
        if (!inUse()) {
            return opener.get();
        }
        SharedStores shared = CURRENT.get();
        StoreBreaker breaker =
                shared.breakers.computeIfAbsent(
                        location, _ -> new StoreBreaker(opener, shared.timing));
        ObjectStore store =
                new InterceptedStore(
                        StoreActivity.current(), () -> new InterceptedStore(breaker, opener));
        store.shortenRetriesWhile(shared.othersWait);
        return store;
    }
}
