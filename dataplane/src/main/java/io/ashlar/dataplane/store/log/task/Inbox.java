package io.ashlar.dataplane.store.log.task;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A lock-free queue with many producers and one consumer. A producer wakes the consumer only if the
 * consumer is parked. A standard blocking queue is not used, because its locks would cost as much
 * as a small write.
 *
 * <p>The queue is unbounded, because higher layers limit the requests in flight.
 */
public final class Inbox<T> {

    private final Queue<T> waiting = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Thread asleep;

    /** Enqueues a task and wakes the consumer. Thread-safe. */
    public void add(T task) {
        enqueue(task);
        wake();
    }

    /** Wakes the consumer if it is parked. Thread-safe. */
    public void wake() {
        Thread sleeper = asleep;
        if (sleeper != null) {
            asleep = null;
            LockSupport.unpark(sleeper);
        }
    }

    /** Enqueues a task without waking the consumer. Thread-safe. */
    public void enqueue(T task) {
        waiting.add(task);
    }

    /** Parks the consumer until the queue has a task, or for at most {@code nanos}. */
    public void await(long nanos) {
        long start = System.nanoTime();
        for (long left = nanos;
                waiting.isEmpty() && left > 0;
                left = nanos - (System.nanoTime() - start)) {
            asleep = Thread.currentThread();
            // Check again: a producer may have added a task before it could see the flag.
            if (waiting.isEmpty()) {
                LockSupport.parkNanos(this, left);
            }
            asleep = null;
        }
    }

    public boolean isConsumerParked() {
        return asleep != null;
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Removes the next task, or returns null. Only the consumer may call this. */
    public @Nullable T poll() {
        return waiting.poll();
    }

    /**
     * Moves tasks in order until {@code target} has {@code limit}. Only one thread may drain at a
     * time.
     */
    public void drainTo(List<T> target, int limit) {
        while (target.size() < limit) {
            T task = waiting.poll();
            if (task == null) {
                return;
            }
            target.add(task);
        }
    }
}
