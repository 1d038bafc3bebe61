package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * The circuit breaker of one store in a daemon. After a request has failed slowly, later ones fail
 * with the same error instead of waiting again, until a probe in the background gets an answer.
 * Reads are allowed as soon as the probe can read. Thread-safe.
 */
final class StoreBreaker implements InterceptedStore.Interceptor {
    /**
     * The times that tests change.
     *
     * @param slow the duration from which a failed request opens the breaker
     * @param probeWait how long requests wait for a probe, counted from its start
     * @param probeInterval the time between probes while the breaker is open
     * @param expiry the time without a request after which the breaker closes, because the store is
     *     no longer in use. It is longer than the delay before a failed backup is retried
     */
    record Timing(Duration slow, Duration probeWait, Duration probeInterval, Duration expiry) {
        static final Timing DEFAULT =
                new Timing(
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(30),
                        Duration.ofMinutes(20));
    }

    /** The empty object that a probe writes and deletes. It is not a valid volume name. */
    private static final String PROBE = "_probe";

    private final Supplier<ObjectStore> opener;
    private final Timing timing;
    private boolean refusesReads;

    /** Whether a change has failed. Changes are also refused while reads are. */
    private boolean refusesChanges;

    private String failure = "";
    private boolean probing;
    private long probeStartNanos;
    private boolean monitoring;
    private long requestedNanos;

    StoreBreaker(Supplier<ObjectStore> opener, Timing timing) {
        this.opener = opener;
        this.timing = timing;
    }

    /** Whether any request is refused. */
    synchronized boolean isOpen() {
        return refuses(true);
    }

    private synchronized boolean refuses(boolean changes) {
        return refusesReads || (changes && refusesChanges);
    }

    @Override
    public <T> T run(boolean changes, Supplier<T> request) {
        admit(changes);
        long startNanos = System.nanoTime();
        try {
            return request.get();
        } catch (StorageException e) {
            if (e.code() == ErrorCode.UNAVAILABLE
                    && !Thread.currentThread().isInterrupted()
                    && System.nanoTime() - startNanos >= timing.slow.toNanos()) {
                open(changes, e);
            }
            throw e;
        }
    }

    private synchronized void open(boolean changes, StorageException cause) {
        refusesReads = true;
        refusesChanges |= changes;
        failure = String.valueOf(cause.getMessage());
        requestedNanos = System.nanoTime();
        if (!monitoring) {
            monitoring = true;
            Thread.ofVirtual().name("store-monitor").start(this::monitor);
        }
    }

    /** Keeps the state current while no job uses the store. */
    private void monitor() {
        do {
            LockSupport.parkNanos(timing.probeInterval.toNanos());
        } while (probeUnlessExpired());
    }

    /** Returns whether the breaker is still open. */
    private synchronized boolean probeUnlessExpired() {
        if (System.nanoTime() - requestedNanos >= timing.expiry.toNanos()) {
            close();
        }
        monitoring = isOpen();
        if (monitoring) {
            startProbe();
        }
        return monitoring;
    }

    private synchronized void close() {
        refusesReads = false;
        refusesChanges = false;
    }

    private synchronized void startProbe() {
        if (!probing) {
            probing = true;
            probeStartNanos = System.nanoTime();
            Thread.ofVirtual().name("store-probe").start(this::probe);
        }
    }

    private synchronized void admit(boolean changes) {
        requestedNanos = System.nanoTime();
        if (refuses(changes)) {
            startProbe();
        }
        long deadline = probeStartNanos + timing.probeWait.toNanos();
        while (refuses(changes)) {
            long left = deadline - System.nanoTime();
            if (!probing || left <= 0) {
                throw new StorageException(ErrorCode.UNAVAILABLE, failure);
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StorageException(ErrorCode.UNAVAILABLE, "the command was interrupted", e);
            }
        }
    }

    private void probe() {
        Optional<StorageException> unavailable = Optional.empty();
        try (ObjectStore store = opener.get()) {
            store.shortenRetriesWhile(() -> true);
            store.list(PROBE);
            allowReads();
            if (isOpen()) {
                store.write(PROBE, new byte[0]);
                deleteIfAllowed(store);
            }
        } catch (StorageException e) {
            unavailable = Optional.of(e).filter(_ -> e.code() == ErrorCode.UNAVAILABLE);
        } finally {
            endProbe(unavailable);
        }
    }

    private static void deleteIfAllowed(ObjectStore store) {
        try {
            store.delete(PROBE);
        } catch (StorageException _) {
            // A store that refuses deletions can still take backups.
        }
    }

    private synchronized void allowReads() {
        refusesReads = false;
        notifyAll();
    }

    private synchronized void endProbe(Optional<StorageException> unavailable) {
        if (unavailable.isPresent()) {
            failure = String.valueOf(unavailable.get().getMessage());
        } else {
            close();
        }
        probing = false;
        notifyAll();
    }
}
