package io.ashlar.dataplane.server.metrics;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Sends the same query to all event loops, and waits for their answers with a timeout. No new query
 * is sent while one is unanswered, so queries do not pile up on a hung loop. Used by one thread.
 */
final class LoopPoller<T> {
    private final Supplier<List<CompletableFuture<T>>> ask;
    private final Duration timeout;
    private List<CompletableFuture<T>> pending = List.of();

    LoopPoller(Supplier<List<CompletableFuture<T>>> ask, Duration timeout) {
        this.ask = ask;
        this.timeout = timeout;
    }

    /**
     * Returns the answers of all loops, or empty on a timeout. After a timeout, the next call sends
     * no new query, and waits for the outstanding answers instead.
     */
    Optional<List<T>> read() {
        List<CompletableFuture<T>> asked = pending.isEmpty() ? ask.get() : pending;
        pending = List.of();
        try {
            CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return Optional.of(asked.stream().map(CompletableFuture::join).toList());
        } catch (TimeoutException e) {
            pending = asked;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("an event loop could not be read", e);
        }
        return Optional.empty();
    }
}
