package io.ashlar.dataplane.server.control;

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
 * Runs a server's periodic tasks, and retries those that fail. Each task has its own platform
 * thread. Virtual threads are not used, because the heartbeat task could then be queued behind the
 * metadata queries of a thousand clients.
 */
public final class PeriodicTasks implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTasks.class);

    /** The interval of a task that has no work. */
    public static final Duration IDLE_INTERVAL = Duration.ofMinutes(1);

    private volatile boolean closed;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();

    /** The tasks whose last run failed because the metadata group was unavailable. */
    private final Set<String> waiting = new HashSet<>();

    /**
     * Runs {@code task} now, and then with a delay of {@code period} until closed.
     *
     * @return a trigger that runs the task immediately
     */
    public Runnable every(Duration period, String name, Runnable task) {
        return start(backoff(period), _ -> period, name, task);
    }

    /**
     * Like {@link #every}, but runs the task only once a minute while {@code needed} is false. That
     * condition is evaluated only after each run. Code on another thread that creates work for the
     * task must therefore call the returned trigger, or the work may wait for a minute.
     */
    public Runnable whileNeeded(
            Duration period, BooleanSupplier needed, String name, Runnable task) {
        return start(
                backoff(period), _ -> needed.getAsBoolean() ? period : IDLE_INTERVAL, name, task);
    }

    /**
     * Runs {@code task} now, and then repeatedly with a computed delay until closed.
     *
     * @param retry the longest delay after a failure; it does not grow with repeated failures
     * @param nextDelay the function that computes the delay after a success; its argument is the
     *     task's trigger
     * @return a trigger that runs the task immediately
     */
    public Runnable withDelay(
            Duration retry, Function<Runnable, Duration> nextDelay, String name, Runnable task) {
        return start(new Backoff(retry, retry), nextDelay, name, task);
    }

    /**
     * Returns the backoff for a task that keeps failing. The delay grows to at most four times the
     * period.
     */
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

    /** Returns the delay until the next run, or empty if the task failed. */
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
            // The thread must survive: a server without heartbeats is down until it is restarted.
            LOG.error("periodic task '{}' failed and will be retried", name, e);
        }
        return Optional.empty();
    }

    /** Logs a metadata outage once, although every task fails repeatedly during it. */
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

    /** Waits for the delay or the trigger. Returns true if the task must stop. */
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
