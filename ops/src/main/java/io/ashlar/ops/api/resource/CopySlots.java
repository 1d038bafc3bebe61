package io.ashlar.ops.api.resource;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.backup.StoreActivity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Lets the jobs that copy data take turns, which bounds their memory. One runs at a time, in the
 * order of arrival. While it is blocked by its store, one job for another store may run as well.
 * Thread-safe.
 */
final class CopySlots {
    private static final int MAX_RUNNING = 2;
    private static final Duration POLL = Duration.ofMillis(250);

    private record Copy(String store, StoreActivity activity) {}

    private final LongSupplier nanos;
    private final List<Copy> waiting = new ArrayList<>();
    private final List<Copy> running = new ArrayList<>();

    CopySlots(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /**
     * Waits for a slot, and runs the work in it.
     *
     * @param store the location of the job's backup store; empty if it uses none
     */
    <T> T run(String store, Supplier<T> work) {
        Copy copy = new Copy(store, new StoreActivity(nanos));
        try {
            acquire(copy);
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
        return running.size() == MAX_RUNNING && next().isPresent();
    }

    /** The job that could start if there is a free slot. */
    private synchronized Optional<Copy> next() {
        if (!running.stream().allMatch(copy -> copy.activity.isBlocked())) {
            return Optional.empty();
        }
        List<String> busy = running.stream().map(Copy::store).toList();
        return waiting.stream().filter(copy -> !busy.contains(copy.store)).findFirst();
    }

    private synchronized void acquire(Copy copy) throws InterruptedException {
        waiting.add(copy);
        while (running.size() == MAX_RUNNING || !next().equals(Optional.of(copy))) {
            wait(POLL.toMillis());
        }
        waiting.remove(copy);
        running.add(copy);
    }

    private synchronized void release(Copy copy) {
        waiting.remove(copy);
        running.remove(copy);
        notifyAll();
    }
}
