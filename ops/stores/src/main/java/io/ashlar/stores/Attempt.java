package io.ashlar.stores;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;

/**
 * One attempt at a request. It runs on a virtual thread while the caller watches it: an interrupt
 * closes a virtual thread's socket, whereas a platform thread stays blocked in it, and no socket
 * timeout covers a write. The request reports its progress, so a slow transfer may take any time.
 */
final class Attempt {

    /** The request made no progress for too long. */
    static final class Stalled extends RuntimeException {

        private static final long serialVersionUID = 1L;

        Stalled(Duration limit) {
            super("no response for %d s".formatted(limit.toSeconds()));
        }
    }

    /** Tells the attempt of the current thread how far the SDK has come. */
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

    private final Duration responseLimit;
    private final Duration stallLimit;
    private volatile long lastProgressNanos = System.nanoTime();
    private volatile boolean sent;
    private volatile boolean responded;

    /**
     * @param responseLimit the longest time without progress between sending and the response
     * @param stallLimit the same before and after: for credentials, and for the response's body
     */
    Attempt(Duration responseLimit, Duration stallLimit) {
        this.responseLimit = responseLimit;
        this.stallLimit = stallLimit;
    }

    /** Returns or throws what the request does, or throws {@link Stalled}. */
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
                thread.join(CANCELLATION);
            }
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

    void progress() {
        lastProgressNanos = System.nanoTime();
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
                progress();
                return super.read(into, offset, length);
            }
        };
    }
}
