package io.ashlar.ops.backup.store;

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
 * A lock in the backup store that lets only one command at a time change the backups of a volume.
 * It needs no conditional writes: each command writes a lock object with a unique name, and then
 * lists all lock objects. If two commands do that concurrently, at least one of them sees the
 * other's object and backs off.
 *
 * <p>Another command takes the lock over by deleting the holder's lock object. It does so if the
 * lock has expired, or if the holder ({@link LockOwner}) has exited or its job was reassigned. The
 * old holder may still be running, but it never writes that object again. If {@link #check} finds
 * that the object still exists, that therefore proves that no other command has held the lock since
 * it was taken. Safety depends only on this check; clocks decide only how long a command waits.
 *
 * <p>The holder shows that it is alive by periodically rewriting the heartbeat object, {@code
 * VOLUME/lock}. Earlier releases use that object as their lock, so they are locked out, too. The
 * lock and heartbeat objects are empty, so that even a full store can be locked.
 */
final class VolumeLock implements AutoCloseable {
    private static final Duration EXPIRY = Duration.ofMinutes(15);
    private static final Duration HEARTBEAT = Duration.ofMinutes(2);
    private static final Duration MAX_CLOCK_SKEW = Duration.ofDays(1);

    /**
     * If two lock objects were written within this time, both commands may still be trying to
     * acquire the lock.
     */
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

    /**
     * Whether an object is another command's lock. An earlier release locks by writing content to
     * the heartbeat object, so that object counts as a lock if it is not empty.
     */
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

    /**
     * Whether another command's lock is still valid. A lock dated far in the future is ignored,
     * because it was written before the store's clock was corrected.
     */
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
     * Whether this command wins against one that started at the same time. The command whose lock
     * name sorts first wins: it keeps polling while the other gives up.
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

    /**
     * Whether this command still holds the lock. The heartbeat object must also exist and be empty,
     * because an earlier release takes over by writing content to that object, and deletes it when
     * it finishes.
     */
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

    /**
     * Releases the lock. A failure is not thrown, because the command's result is still valid and a
     * leftover lock expires.
     */
    @Override
    public void close() {
        ended.close();
        release();
    }

    private void release() {
        heartbeats.shutdownNow();
        heartbeats.close();
        boolean interrupted = Thread.interrupted(); // a cancelled command still releases its lock
        try {
            if (acquired && isOwn()) {
                objects.delete(heartbeat);
            }
            objects.delete(own);
        } catch (StorageException e) {
            if (Thread.currentThread().isInterrupted()) {
                release(); // the interrupt ended a request to the store
            } else if (acquired) {
                store.warn(
                        "cannot release the lock %s, which expires after %s minutes: %s"
                                .formatted(heartbeat, EXPIRY.toMinutes(), e.getMessage()));
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
