package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.ops.tool.IfEnded;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets one command at a time change the backups of a volume, without conditional writes. A command
 * writes an object of its own and then lists: of two commands, at least one sees the other.
 *
 * <p>A lock that has expired, or whose {@link LockOwner} was replaced, is taken over by deleting
 * its object. Its holder may still be running. It never writes that object again, so a successful
 * {@link #check} proves that no other command has had the lock since it was taken. Safety rests on
 * that alone; clocks decide only how long a command waits.
 *
 * <p>The holder shows that it is alive by rewriting the heartbeat object, {@code VOLUME/lock}.
 * Earlier releases use that object as their lock, so they are excluded, too. All these objects are
 * empty, so that a full store can be locked.
 */
final class VolumeLock implements AutoCloseable {
    private static final Duration EXPIRY = Duration.ofMinutes(15);
    private static final Duration HEARTBEAT = Duration.ofMinutes(2);
    private static final Duration MAX_CLOCK_SKEW = Duration.ofDays(1);

    /** Locks that were written this close together may belong to commands that both still try. */
    private static final Duration SIMULTANEOUS = Duration.ofSeconds(5);

    private static final Duration POLL = Duration.ofMillis(200);
    private static final int POLLS = 10;

    private final VolumeStore store;
    private final ObjectStore objects;
    private final String heartbeat;
    private final String own;
    private final IfEnded ended;
    private final ScheduledExecutorService heartbeats =
            Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());
    private volatile boolean acquired;

    private VolumeLock(VolumeStore store) {
        this.store = store;
        this.objects = store.objects();
        this.heartbeat = store.lock();
        this.own = heartbeat + "-" + store.environment().owner().uniqueName();
        this.ended = new IfEnded(this::release);
    }

    /**
     * Takes the lock.
     *
     * @throws StorageException {@code HELD} if another command has it
     */
    static VolumeLock take(VolumeStore store) {
        return take(store, HEARTBEAT);
    }

    static VolumeLock take(VolumeStore store, Duration interval) {
        VolumeLock lock = new VolumeLock(store);
        try {
            lock.acquire();
        } catch (RuntimeException e) {
            lock.close();
            throw e;
        }
        var _ =
                lock.heartbeats.scheduleWithFixedDelay(
                        lock::renew,
                        interval.toMillis(),
                        interval.toMillis(),
                        TimeUnit.MILLISECONDS);
        return lock;
    }

    private void acquire() {
        objects.write(own, new byte[0]);
        for (int poll = 1; ; poll++) {
            List<ObjectStore.Entry> listed = objects.list(heartbeat);
            Instant now = modified(listed, own).orElseThrow(this::notListed);
            checkClock(now);
            List<ObjectStore.Entry> others = listed.stream().filter(this::isOtherLock).toList();
            Optional<ObjectStore.Entry> holder =
                    others.stream().filter(other -> isHeld(other, listed, now)).findFirst();
            if (holder.isEmpty()) {
                others.forEach(other -> objects.delete(other.name()));
                acquired = true;
                objects.write(heartbeat, new byte[0]);
                return;
            }
            if (poll == POLLS || !winsTie(holder.get(), now)) {
                throw new StorageException(
                        ErrorCode.HELD,
                        "another command is changing the backups of '%s': wait until it ends; if it was killed, its lock expires at %s"
                                .formatted(store.volume(), expiry(holder.get(), listed)));
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private static Optional<Instant> modified(List<ObjectStore.Entry> listed, String name) {
        return listed.stream()
                .filter(entry -> entry.name().equals(name))
                .map(ObjectStore.Entry::modified)
                .findFirst();
    }

    private StorageException notListed() {
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "the store does not list " + own + ", which it has just accepted: try again");
    }

    private void checkClock(Instant storeTime) {
        Instant here = store.environment().clock().instant();
        if (Duration.between(storeTime, here).abs().compareTo(MAX_CLOCK_SKEW) > 0) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "this machine's clock says %s, and the store's clock says %s: correct the wrong clock"
                            .formatted(
                                    here.truncatedTo(ChronoUnit.SECONDS),
                                    storeTime.truncatedTo(ChronoUnit.SECONDS)));
        }
    }

    /** The heartbeat object is not empty if it is the lock of an earlier release. */
    private boolean isOtherLock(ObjectStore.Entry entry) {
        return entry.name().equals(heartbeat)
                ? entry.bytes() > 0
                : !entry.name().equals(own) && owner(entry).isPresent();
    }

    private Optional<LockOwner> owner(ObjectStore.Entry lock) {
        return lock.name().startsWith(heartbeat + "-")
                ? LockOwner.parse(lock.name().substring(heartbeat.length() + 1))
                : Optional.empty();
    }

    /** A lock from the future was written before the store's clock was corrected. */
    private boolean isHeld(ObjectStore.Entry lock, List<ObjectStore.Entry> listed, Instant now) {
        Instant expiry = expiry(lock, listed);
        return expiry.isAfter(now)
                && expiry.isBefore(now.plus(MAX_CLOCK_SKEW))
                && owner(lock).filter(store.environment().owner()::replaces).isEmpty();
    }

    private Instant expiry(ObjectStore.Entry lock, List<ObjectStore.Entry> listed) {
        return modified(listed, heartbeat)
                .filter(lock.modified()::isBefore)
                .orElse(lock.modified())
                .plus(EXPIRY);
    }

    /**
     * Of two commands that start together, the one with the lower name waits for the other to fail.
     */
    private boolean winsTie(ObjectStore.Entry other, Instant now) {
        return own.compareTo(other.name()) < 0
                && Duration.between(other.modified(), now).abs().compareTo(SIMULTANEOUS) < 0;
    }

    private void renew() {
        try {
            if (isOwn()) {
                objects.write(heartbeat, new byte[0]);
            }
        } catch (StorageException e) {
            if (!heartbeats.isShutdown()) {
                store.warn("cannot renew the lock %s: %s".formatted(heartbeat, e.getMessage()));
            }
        }
    }

    /** An earlier release takes over by filling the heartbeat object, and deletes it at its end. */
    private boolean isOwn() {
        return store.readIfPresent(own).isPresent()
                && store.readIfPresent(heartbeat).filter(bytes -> bytes.length == 0).isPresent();
    }

    /**
     * Checks that no other command has taken the lock over.
     *
     * @throws StorageException {@code CONFLICT} if one has
     */
    void check() {
        if (!isOwn()) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "another command has taken over the lock on the backups of '%s': try again"
                            .formatted(store.volume()));
        }
    }

    /** Does not fail: the command's result stands, and a lock that remains expires. */
    @Override
    public void close() {
        ended.close();
        release();
    }

    private void release() {
        boolean interrupted = Thread.interrupted(); // a cancelled command still releases its lock
        heartbeats.shutdownNow();
        heartbeats.close();
        try {
            if (acquired && isOwn()) {
                objects.delete(heartbeat);
            }
            objects.delete(own);
        } catch (StorageException e) {
            if (acquired) {
                store.warn(
                        "cannot release the lock %s, which expires after %d minutes: %s"
                                .formatted(heartbeat, EXPIRY.toMinutes(), e.getMessage()));
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
