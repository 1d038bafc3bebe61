package io.ashlar.dataplane.server;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Asks all event loops the same. One that hangs holds up neither who asks, nor gets more questions.
 * One thread.
 */
final class LoopPoller<T> {
    private final Supplier<List<CompletableFuture<T>>> ask;
    private final Duration timeout;
    private List<CompletableFuture<T>> pending = List.of();

    LoopPoller(Supplier<List<CompletableFuture<T>>> ask, Duration timeout) {
        this.ask = ask;
        this.timeout = timeout;
    }

    /** The answers of all; empty if one is late: the next call waits for it again. */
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
