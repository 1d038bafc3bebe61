package io.ashlar.ops.work;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Backoff;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a step on its own platform thread, which blocked virtual threads cannot delay. No failure
 * ends it, and a repeated one is logged once. Thread-safe.
 */
public final class PeriodicTask implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeriodicTask.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    private final String what;
    private final Backoff retry;
    private final Duration quiet;
    private final Supplier<Duration> step;
    private final Semaphore wake = new Semaphore(0);
    private final Thread thread;
    private volatile boolean closed;

    /**
     * Creates the task without starting it.
     *
     * @param what completes "cannot ..." in the log
     * @param quiet how long steps must fail before that is logged
     * @param step returns the pause until the next one
     */
    PeriodicTask(String what, Backoff retry, Duration quiet, Supplier<Duration> step) {
        this.what = what;
        this.retry = retry;
        this.quiet = quiet;
        this.step = step;
        this.thread = Thread.ofPlatform().daemon().name(what).unstarted(this::loop);
    }

    /** Creates a task with a fixed pause, whose first failure is logged at once. */
    public static PeriodicTask every(String what, Duration pause, Runnable step) {
        return new PeriodicTask(
                what,
                new Backoff(pause, pause, () -> 1),
                Duration.ZERO,
                () -> {
                    step.run();
                    return pause;
                });
    }

    public void start() {
        thread.start();
    }

    /** Requests a step now. */
    void wake() {
        wake.release();
    }

    private void loop() {
        long succeededNanos = System.nanoTime();
        String logged = "";
        while (!closed) {
            Duration pause;
            try {
                pause = step.get();
                if (!logged.isEmpty()) {
                    LOG.info("can {} again", what);
                }
                logged = "";
                succeededNanos = System.nanoTime();
                retry.reset();
            } catch (RuntimeException | OutOfMemoryError e) { // must not end the thread
                if (!closed
                        && !describe(e).equals(logged)
                        && System.nanoTime() - succeededNanos >= quiet.toNanos()) {
                    logged = describe(e);
                    LOG.warn("cannot {}: {}", what, logged);
                }
                pause = retry.next();
            }
            await(pause);
        }
    }

    static String describe(Throwable failure) {
        return failure instanceof StorageException
                ? String.valueOf(failure.getMessage())
                : failure.toString();
    }

    private void await(Duration pause) {
        try {
            boolean _ = closed || wake.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS);
            wake.drainPermits();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // only close() interrupts
        }
    }

    /** Interrupts the current step, and waits briefly for its end. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
