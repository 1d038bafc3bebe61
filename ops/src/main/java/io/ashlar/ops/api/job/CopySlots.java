package io.ashlar.ops.api.job;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.backup.store.StoreActivity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Lets the jobs that copy data take turns, which bounds their memory. No tenant takes all slots
 * while its jobs make progress, and waiting tenants are served in round-robin order. A job that is
 * blocked by its store does not count against its tenant, and no further job starts for that store.
 * Thread-safe.
 */
final class CopySlots {
    private static final Duration POLL = Duration.ofMillis(250);

    private record Copy(String tenant, String store, StoreActivity activity) {}

    private final LongSupplier nanos;
    private final int maxRunning;
    private final int maxPerTenant;
    private final List<Copy> waiting = new ArrayList<>();
    private final List<Copy> running = new ArrayList<>();

    private CopySlots(LongSupplier nanos, int maxRunning, int maxPerTenant) {
        this.nanos = nanos;
        this.maxRunning = maxRunning;
        this.maxPerTenant = maxPerTenant;
    }

    /** Returns the slots of the jobs that use a backup store. Each may need half of the heap. */
    static CopySlots forStores(LongSupplier nanos) {
        return new CopySlots(nanos, 2, 1);
    }

    /** Returns the slots of reverts. Each has 16 MiB of data in flight. */
    static CopySlots forReverts(LongSupplier nanos) {
        return new CopySlots(nanos, 4, 2);
    }

    /**
     * Waits for a slot, and runs the work in it.
     *
     * @param store the location of the job's backup store; empty if it uses none
     * @param check runs periodically during the wait, and ends it by throwing. It must not block
     */
    <T> T run(String tenant, String store, Runnable check, Supplier<T> work) {
        Copy copy = new Copy(tenant, store, new StoreActivity(nanos));
        try {
            acquire(copy, check);
            return copy.activity.observe(work);
        } catch (InterruptedException e) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE, "the job was stopped before its turn", e);
        } finally {
            release(copy);
        }
    }

    /** Whether a job for another store waits because all slots are blocked. */
    synchronized boolean isStuck() {
        return running.stream().filter(copy -> copy.activity.isBlocked()).count() == maxRunning
                && next().isPresent();
    }

    /** The job that could start if there is a free slot. */
    private synchronized Optional<Copy> next() {
        return waiting.stream().filter(this::mayStart).findFirst();
    }

    private synchronized boolean mayStart(Copy copy) {
        return running.stream()
                        .noneMatch(other ->
                                other.store.equals(copy.store) && other.activity.isBlocked())
                && running.stream()
                                .filter(other ->
                                        other.tenant.equals(copy.tenant)
                                                && !other.activity.isBlocked())
                                .count()
                        < maxPerTenant;
    }

    private synchronized void acquire(Copy copy, Runnable check) throws InterruptedException {
        waiting.add(copy);
        while (running.size() == maxRunning || !next().equals(Optional.of(copy))) {
            check.run();
            wait(POLL.toMillis());
        }
        waiting.remove(copy);
        running.add(copy);
    }

    private synchronized void release(Copy copy) {
        waiting.remove(copy);
        if (running.remove(copy)) {
            // The stable sort moves this tenant's other jobs to the end of the queue.
            waiting.sort(Comparator.comparing(other -> other.tenant.equals(copy.tenant)));
        }
        notifyAll();
    }
}
