package io.ashlar.ops.console;

import io.ashlar.common.error.StorageException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Caches the result of a query for one second, or longer if the query is expensive. The query runs
 * on demand, and concurrent callers share one execution. Thread-safe.
 */
final class CachedQuery<T> {

    static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The rate at which a repeated query may read table rows, on average. */
    static final int ROWS_PER_SECOND = 4000;

    private final Supplier<T> query;
    private final ToLongFunction<T> rows;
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
        this(query, _ -> 0, clock);
    }

    /**
     * Creates an empty cache for a query whose cost grows with the cluster.
     *
     * @param rows returns the number of rows that were read for a result
     */
    CachedQuery(Supplier<T> query, ToLongFunction<T> rows, LongSupplier clock) {
        this.query = query;
        this.rows = rows;
        this.clock = clock;
    }

    /**
     * Returns the cached result, or waits for a query if the result is stale.
     *
     * @throws StorageException if the query has thrown it
     */
    T get() {
        try {
            return current().join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof StorageException failure ? failure : e;
        }
    }

    private synchronized CompletableFuture<T> current() {
        long now = clock.getAsLong();
        if (answer.filter(a -> !a.isDone() || now - askedAt < freshNanos(a)).isEmpty()) {
            askedAt = now;
            answer = Optional.of(CompletableFuture.supplyAsync(query, Thread::startVirtualThread));
        }
        return answer.orElseThrow();
    }

    private long freshNanos(CompletableFuture<T> done) {
        long read = done.isCompletedExceptionally() ? 0 : rows.applyAsLong(done.join());
        return FRESH_NANOS * Math.max(1, read / ROWS_PER_SECOND);
    }
}
