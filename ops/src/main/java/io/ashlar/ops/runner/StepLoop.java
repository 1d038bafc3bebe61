package io.ashlar.ops.runner;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A thread of a runner that steps a state machine. It is not the heartbeat thread, because a query
 * may wait behind other long ones. Thread-safe.
 */
final class StepLoop {
    private static final Logger LOG = LoggerFactory.getLogger(StepLoop.class);
    private static final Duration FAILURE_PAUSE = Duration.ofSeconds(2);

    private final String subject;
    private final Supplier<Duration> step;
    private final Semaphore wake = new Semaphore(0);
    private final Thread thread;
    private volatile boolean closed;

    /**
     * {@code step} returns the pause until the next one, and {@code subject} is a plural for the
     * log.
     */
    StepLoop(String subject, Supplier<Duration> step) {
        this.subject = subject;
        this.step = step;
        this.thread = Thread.ofPlatform().daemon().name(subject).unstarted(this::loop);
    }

    void start() {
        thread.start();
    }

    /** Requests a step now. */
    void wake() {
        wake.release();
    }

    private void loop() {
        String logged = "";
        while (!closed) {
            Duration pause = FAILURE_PAUSE;
            try {
                pause = step.get();
                logged = "";
            } catch (RuntimeException | OutOfMemoryError e) { // must not end the thread
                if (!closed && !isExpected(e) && !e.toString().equals(logged)) {
                    logged = e.toString();
                    LOG.warn("{} are waiting: {}", subject, logged);
                }
            }
            await(pause);
        }
    }

    /**
     * The heartbeat thread logs an outage, and a leader of an earlier release lacks the feature.
     */
    private static boolean isExpected(Throwable failure) {
        return failure instanceof StorageException e
                && Set.of(ErrorCode.UNAVAILABLE, ErrorCode.WRONG_VERSION, ErrorCode.FENCED)
                        .contains(e.code());
    }

    private void await(Duration pause) {
        try {
            boolean _ = wake.tryAcquire(pause.toNanos(), TimeUnit.NANOSECONDS);
            wake.drainPermits();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // only close() interrupts
        }
    }

    /** Waits for the end of the thread. */
    void close() throws InterruptedException {
        closed = true;
        thread.interrupt();
        thread.join();
    }
}
