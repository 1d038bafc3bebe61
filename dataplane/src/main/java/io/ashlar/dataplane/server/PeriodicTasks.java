package io.ashlar.dataplane.server;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Backoff;
import io.ashlar.common.time.Durations;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a server does again and again, each chore on a thread of its own. On a virtual one a
 * heartbeat would queue behind the questions of a thousand clients.
 */
final class PeriodicTasks implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTasks.class);

    /** Of a chore that is not needed. */
    static final Duration IDLE_INTERVAL = Duration.ofMinutes(1);

    private volatile boolean closed;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();

    /** What the metadata group did not answer when it was done last. */
    private final Set<String> waiting = new HashSet<>();

    /**
     * Does {@code task} now and then every {@code period} until closed.
     *
     * @return has it done again at once
     */
    Runnable every(Duration period, String name, Runnable task) {
        return start(backoff(period), _ -> period, name, task);
    }

    /**
     * The same, but only once a minute while it is not {@code needed}. That is asked after each
     * time, on the chore's thread: whatever else makes it needed has it done at once.
     */
    Runnable whileNeeded(Duration period, BooleanSupplier needed, String name, Runnable task) {
        return start(
                backoff(period), _ -> needed.getAsBoolean() ? period : IDLE_INTERVAL, name, task);
    }

    /**
     * Does {@code task} now and then again and again until closed.
     *
     * @param retry the longest pause after a failure; it does not grow
     * @param nextDelay tells any other pause; it is given what ends that early
     * @return has it done again at once
     */
    Runnable withDelay(
            Duration retry, Function<Runnable, Duration> nextDelay, String name, Runnable task) {
        return start(new Backoff(retry, retry), nextDelay, name, task);
    }

    /** A task that keeps failing runs up to four times less often. */
    private static Backoff backoff(Duration period) {
        return new Backoff(period, Durations.times(period, 4, 1));
    }

    private Runnable start(
            Backoff retry, Function<Runnable, Duration> nextDelay, String name, Runnable task) {
        Semaphore due = new Semaphore(0);
        Runnable wake = due::release;
        threads.add(
                Thread.ofPlatform()
                        .daemon()
                        .name(name)
                        .start(() -> {
                            Duration next;
                            do {
                                due.drainPermits();
                                Optional<Duration> done =
                                        runOnce(name, task, () -> nextDelay.apply(wake));
                                done.ifPresent(_ -> retry.reset());
                                next = done.orElseGet(retry::next);
                            } while (!pause(due, next));
                        }));
        return wake;
    }

    /** Returns the pause; empty if it failed. */
    private Optional<Duration> runOnce(String name, Runnable task, Supplier<Duration> pause) {
        try {
            task.run();
            groupAvailable(name);
            return Optional.of(pause.get());
        } catch (StorageException e) {
            if (e.code() == ErrorCode.UNAVAILABLE) {
                groupUnavailable(name, e);
            } else {
                LOG.warn("{}: {}", name, e.getMessage());
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            // Without its heartbeat, say, a server is gone for the cluster until it starts again.
            LOG.error("periodic task '{}' failed and will be retried", name, e);
        }
        return Optional.empty();
    }

    /** All of them wait for the metadata group, again and again: that is one event. */
    private synchronized void groupUnavailable(String name, StorageException e) {
        if (waiting.isEmpty()) {
            LOG.warn("{}", e.getMessage());
        }
        waiting.add(name);
    }

    private synchronized void groupAvailable(String name) {
        if (waiting.remove(name) && waiting.isEmpty()) {
            LOG.info("the metadata group answers again");
        }
    }

    /** True if there is no next time. */
    private boolean pause(Semaphore due, Duration period) {
        try {
            boolean _ = !closed && due.tryAcquire(period.toNanos(), TimeUnit.NANOSECONDS);
            return closed;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    @Override
    public void close() {
        closed = true;
        for (Thread thread : threads) {
            thread.interrupt();
        }
    }
}
