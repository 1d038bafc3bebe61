package io.ashlar.ops.console;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Caches the result of a query for one second. The query runs on demand, and concurrent callers
 * share one execution. Thread-safe.
 */
final class CachedQuery<T> {

    static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<T> query;
    private final LongSupplier clock;
    private Optional<CompletableFuture<T>> answer = Optional.empty();
    private long askedAt;

    /**
     * Creates an empty cache.
     *
     * @param query the query, which may block
     * @param clock a monotonic clock in nanoseconds
     */
    CachedQuery(Supplier<T> query, LongSupplier clock) {
        this.query = query;
        this.clock = clock;
    }

    /** Returns the cached result, or waits for a query if the result is stale. */
    T get() {
        return current().join();
    }

    private synchronized CompletableFuture<T> current() {
        long now = clock.getAsLong();
        if (answer.filter(a -> !a.isDone() || now - askedAt < FRESH_NANOS).isEmpty()) {
            askedAt = now;
            answer = Optional.of(CompletableFuture.supplyAsync(query, Thread::startVirtualThread));
        }
        return answer.orElseThrow();
    }
}
