package io.ashlar.stores;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/**
 * Runs one attempt at an S3 request, and aborts it if it stops making progress. There is no limit
 * on the total time, so a slow transfer can finish.
 *
 * <p>The request runs on a virtual thread while the calling thread monitors it. Socket timeouts do
 * not cover writes, so a stalled request has to be interrupted. An interrupt closes the socket of a
 * virtual thread, whereas a platform thread would stay blocked.
 */
final class Attempt {

    /** The request made no progress for too long. */
    static final class Stalled extends RuntimeException {

        private static final long serialVersionUID = 1L;

        Stalled(Duration limit) {
            super("no response for %s s".formatted(limit.toSeconds()));
        }
    }

    /**
     * An SDK interceptor that tells the current thread's attempt when the request is sent and when
     * the response arrives.
     */
    static final class Observer implements ExecutionInterceptor {

        @Override
        public void beforeTransmission(Context.BeforeTransmission context, ExecutionAttributes a) {
            CURRENT.get().progress();
            CURRENT.get().sent = true;
        }

        @Override
        public void afterTransmission(Context.AfterTransmission context, ExecutionAttributes a) {
            CURRENT.get().progress();
            CURRENT.get().responded = true;
        }
    }

    private static final ScopedValue<Attempt> CURRENT = ScopedValue.newInstance();
    private static final Duration POLL = Duration.ofMillis(250);
    private static final Duration CANCELLATION = Duration.ofSeconds(1);

    /** Fewer bytes than this within the stall limit are no progress: a pack would take days. */
    private static final int PROGRESS_BYTES = 64 << 10;

    private final AtomicLong transferred = new AtomicLong();
    private final Duration responseLimit;
    private final Duration stallLimit;
    private volatile long lastProgressNanos = System.nanoTime();
    private volatile boolean sent;
    private volatile boolean responded;

    /**
     * Creates an attempt.
     *
     * @param responseLimit the longest time without progress from the start of sending until the
     *     response arrives
     * @param stallLimit the longest time without progress while obtaining credentials or reading
     *     the response body
     */
    Attempt(Duration responseLimit, Duration stallLimit) {
        this.responseLimit = responseLimit;
        this.stallLimit = stallLimit;
    }

    /**
     * Runs the request, and returns its result or rethrows its exception. Throws {@link Stalled} if
     * the request stops making progress.
     */
    <T> T run(Function<Attempt, T> request) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        FutureTask<T> task =
                new FutureTask<>(
                        () -> ScopedValue.where(CURRENT, this).call(() -> request.apply(this)));
        Thread thread = Thread.ofVirtual().name("s3-request").start(task);
        try {
            return await(task);
        } finally {
            if (task.cancel(true)) {
                Thread.ofVirtual().name("s3-cancel").start(() -> interruptUntilEnded(thread));
                thread.join(CANCELLATION);
            }
        }
    }

    /**
     * One interrupt is not enough. If it arrives between two reads, the SDK clears it and closes
     * the response, which reads the rest of the body.
     */
    private static void interruptUntilEnded(Thread request) {
        try {
            while (!request.join(POLL)) {
                request.interrupt();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private <T> T await(FutureTask<T> task) throws InterruptedException {
        while (true) {
            try {
                return task.get(POLL.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                Duration limit = sent && !responded ? responseLimit : stallLimit;
                if (idle().compareTo(limit) >= 0) {
                    throw new Stalled(limit);
                }
            } catch (ExecutionException e) {
                if (e.getCause() instanceof Error error) {
                    throw error;
                }
                throw e.getCause() instanceof RuntimeException failure
                        ? failure
                        : new IllegalStateException(e);
            }
        }
    }

    private void progress() {
        lastProgressNanos = System.nanoTime();
    }

    /** Counts the bytes of a request or response body. */
    void transferred(int bytes) {
        long total = transferred.addAndGet(bytes);
        if (total / PROGRESS_BYTES > (total - bytes) / PROGRESS_BYTES) {
            progress();
        }
    }

    /** The time since the last progress. */
    Duration idle() {
        return Duration.ofNanos(System.nanoTime() - lastProgressNanos);
    }

    /** Whether the SDK began to send the request. */
    boolean sent() {
        return sent;
    }

    /** A request body that does not copy the bytes. Reading it counts as progress. */
    InputStream body(byte[] bytes) {
        return new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] into, int offset, int length) {
                int read = super.read(into, offset, length);
                transferred(Math.max(0, read));
                return read;
            }
        };
    }
}
