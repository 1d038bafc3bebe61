package io.ashlar.dataplane.server.attach;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Limits the queries that hosts cause before they authenticate. They share the server's metadata
 * client with its lease requests, which must not wait behind them. Thread-safe.
 */
final class BoundedQueries {

    private final Function<Query, Answer> metadata;
    private final Semaphore inFlight;
    private final Semaphore admitted;
    private final Duration timeout;

    /**
     * Creates a limit.
     *
     * @param timeout how long a query may wait for its turn
     */
    BoundedQueries(
            Function<Query, Answer> metadata, int maxInFlight, int maxWaiting, Duration timeout) {
        this.metadata = metadata;
        this.inFlight = new Semaphore(maxInFlight, true);
        this.admitted = new Semaphore(maxInFlight + maxWaiting);
        this.timeout = timeout;
    }

    /**
     * Runs a query, and blocks until it is answered.
     *
     * @throws StorageException {@code UNAVAILABLE} if too many wait, or its turn does not come
     */
    Answer ask(Query query) {
        if (!admitted.tryAcquire()) {
            throw busy();
        }
        try {
            awaitTurn();
            try {
                return metadata.apply(query);
            } finally {
                inFlight.release();
            }
        } finally {
            admitted.release();
        }
    }

    private void awaitTurn() {
        try {
            if (!inFlight.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw busy();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw busy();
        }
    }

    private static StorageException busy() {
        return new StorageException(
                ErrorCode.UNAVAILABLE, "too many hosts are waiting for the metadata group");
    }
}
