package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * The owner's side of a hold on a backup. It sends heartbeats until it is closed. The hold itself
 * stays in the store until it is released, so that an interrupted restore can be finished later.
 * {@link #close} and {@link #release} may be called on any thread, also on an interrupted one and
 * in a shutdown hook.
 */
public final class BackupHold implements AutoCloseable {

    /**
     * The intervals that tests shorten.
     *
     * @param writeTimeout how long to wait for a change of the store. A store that can still be
     *     read must not delay a restore by the minutes for which its writes are retried
     * @param deletionTime how long a deletion normally takes after it has stored its marker
     */
    record Timing(Duration heartbeat, Duration writeTimeout, Duration deletionTime) {
        static final Timing DEFAULT =
                new Timing(Duration.ofMinutes(1), Duration.ofSeconds(15), Duration.ofSeconds(5));
    }

    private static final Duration POLL = Duration.ofMillis(100);

    private final VolumeStore store;
    private final Holds holds;
    private final Backup backup;
    private final UUID id;
    private final String object;
    private final Timing timing;
    private final ScheduledExecutorService heartbeats =
            Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());
    private final AtomicBoolean hasHeartbeat = new AtomicBoolean();
    private volatile Optional<String> notHeldBecause = Optional.empty();

    private BackupHold(VolumeStore store, Backup backup, UUID id, Timing timing) {
        this.store = store;
        this.holds = new Holds(store);
        this.backup = backup;
        this.id = id;
        this.object = holds.object(backup.name(), id);
        this.timing = timing;
    }

    /** See {@link Backups#hold}. */
    static BackupHold take(VolumeStore store, Backup backup, UUID id, String owner, Timing timing) {
        BackupHold hold = new BackupHold(store, backup, id, timing);
        hold.acquire(owner);
        return hold;
    }

    /**
     * The order matters: 1. store the hold; 2. find no deletion marker; 3. find the backup. A
     * command that did not see the hold has its marker in the store until it has deleted the root.
     */
    private void acquire(String owner) {
        Optional<Holds.Stored> earlier = holds.find(object);
        Optional<Holds.Stored> stored;
        try {
            stored = earlier.or(() -> write(owner));
            if (stored.isPresent() && !awaitDeletions(stored.get().modified())) {
                notHeldBecause =
                        Optional.of("another command has begun to delete it, and may still do so");
            }
            new BackupReader(store).requireCurrent(backup);
        } catch (StorageException e) {
            if (earlier.isEmpty() || e.code() == ErrorCode.NOT_FOUND) {
                release();
            }
            throw e;
        }
        if (stored.isPresent()) {
            startHeartbeats();
        }
    }

    /** Stores the hold. The listing decides whether that worked, because a reply may be lost. */
    private Optional<Holds.Stored> write(String owner) {
        Optional<StorageException> failure =
                attempt(() -> store.objects().write(object, holds.encode(object, owner)));
        if (failure.filter(e -> e.code() == ErrorCode.NO_SPACE).isPresent()) {
            failure = attempt(() -> store.objects().write(object, new byte[0]));
        }
        if (Thread.currentThread().isInterrupted()) {
            throw interrupted();
        }
        Optional<Holds.Stored> stored = holds.find(object);
        if (stored.isEmpty()) {
            notHeldBecause =
                    failure.map(StorageException::getMessage)
                            .or(() -> Optional.of("the store does not list " + object));
        }
        return stored;
    }

    /** Waits briefly for running deletions of the backup, and returns whether none is left. */
    private boolean awaitDeletions(Instant heldSince) {
        Instant recent = heldSince.minus(timing.deletionTime);
        for (long polls = timing.deletionTime.dividedBy(POLL); ; polls--) {
            List<Holds.Stored> markers = holds.deletionMarkers(backup.name());
            if (polls == 0 || markers.stream().noneMatch(one -> one.modified().isAfter(recent))) {
                return markers.isEmpty();
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private void startHeartbeats() {
        var _ = attempt(this::writeHeartbeat); // the next heartbeat reports a lasting failure
        long millis = timing.heartbeat.toMillis();
        var _ =
                heartbeats.scheduleWithFixedDelay(
                        this::renew, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** The heartbeat is a separate object, so that it cannot bring back a released hold. */
    private void writeHeartbeat() {
        store.objects().write(Holds.heartbeat(object), new byte[0]);
        hasHeartbeat.set(true);
    }

    private void renew() {
        try {
            if (holds.find(object).isPresent()) {
                writeHeartbeat();
            } else if (!heartbeats.isShutdown()) {
                heartbeats.shutdown();
                notHeldBecause = Optional.of("another command has released the hold");
                warning().ifPresent(store::warn);
            }
        } catch (StorageException e) {
            if (!heartbeats.isShutdown()) {
                store.warn(
                        "cannot send a heartbeat for the hold on backup '%s': %s"
                                .formatted(backup.fullName(), e.getMessage()));
            }
        }
    }

    /**
     * Says that the backup is not held, and why; empty if it is held. The backup can be restored in
     * either case.
     */
    public Optional<String> warning() {
        return notHeldBecause.map(reason ->
                "backup '%s' is not held (%s): it could be deleted before the restore is finished"
                        .formatted(backup.fullName(), reason));
    }

    /**
     * Stops the heartbeats and removes the hold. A failure is only a warning, because the owner's
     * result is still valid.
     */
    public void release() {
        heartbeats.shutdownNow();
        hasHeartbeat.set(false);
        cleanUp(() -> holds.find(object).ifPresent(_ -> holds.remove(object)))
                .ifPresent(e ->
                        store.warn(
                                "cannot release the hold on backup '%s' (%s): run %s"
                                        .formatted(
                                                backup.fullName(),
                                                e.getMessage(),
                                                store.environment().releaseCommand(id))));
    }

    /** Stops the heartbeats. The hold stays, and is listed as having none. */
    @Override
    public void close() {
        heartbeats.shutdownNow();
        if (hasHeartbeat.getAndSet(false)) {
            // If this fails, the last heartbeat expires.
            var _ = cleanUp(() -> store.objects().delete(Holds.heartbeat(object)));
        }
    }

    /** Changes the store after the last heartbeat has ended, even if the caller was cancelled. */
    private Optional<StorageException> cleanUp(Runnable change) {
        boolean interrupted = Thread.interrupted();
        try {
            return attempt(() -> {
                heartbeats.close();
                change.run();
            });
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Changes the store within the write timeout, and returns the failure, if any. */
    private Optional<StorageException> attempt(Runnable change) {
        ExecutorService thread = store.environment().threads().get();
        try {
            thread.submit(change).get(timing.writeTimeout.toMillis(), TimeUnit.MILLISECONDS);
            return Optional.empty();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StorageException failure) {
                return Optional.of(failure);
            }
            throw new IllegalStateException(e.getCause());
        } catch (TimeoutException e) {
            return Optional.of(
                    new StorageException(
                            ErrorCode.UNAVAILABLE,
                            "the store has not accepted a write within %s s"
                                    .formatted(timing.writeTimeout.toSeconds())));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(interrupted());
        } finally {
            thread.shutdownNow();
        }
    }

    private static StorageException interrupted() {
        return new StorageException(ErrorCode.UNAVAILABLE, "interrupted");
    }
}
