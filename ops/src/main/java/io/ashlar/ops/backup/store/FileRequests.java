package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Runs requests to a path whose file system may hang, such as an NFS mount whose server is down. A
 * system call cannot be interrupted there, and would pin the carrier of a virtual thread. Each
 * request therefore runs on its own platform thread, and the caller abandons it if it makes no
 * progress or if the caller is interrupted. Thread-safe.
 *
 * <p>An abandoned request fails at its next {@link #step}, so at most the system call in progress
 * takes effect late. For a time, it keeps new requests to the same path from starting, which limits
 * the number of blocked threads. A change does not block reads, because a frozen file system can
 * still be read.
 */
final class FileRequests implements InterceptedStore.Interceptor {
    /**
     * The limits that tests shorten.
     *
     * @param stall the time without progress after which a request fails
     * @param retryAfter the time after which an abandoned request no longer blocks new ones,
     *     because the file system may have been replaced
     * @param maxAbandoned the number of abandoned requests from which {@code slowRetryAfter}
     *     applies instead
     * @param slowRetryAfter doubles with every 16 further abandoned requests, so that a store that
     *     hangs for ten years blocks about 250 threads
     */
    record Limits(Duration stall, Duration retryAfter, int maxAbandoned, Duration slowRetryAfter) {
        static final Limits DEFAULT =
                new Limits(
                        Duration.ofSeconds(60), Duration.ofMinutes(5), 64, Duration.ofMinutes(10));

        private static final int REQUESTS_PER_DOUBLING = 16;
        private static final int MAX_DOUBLINGS = 20;

        /** How long each of so many abandoned requests blocks new ones. */
        Duration blockingTime(int abandoned) {
            if (abandoned < maxAbandoned) {
                return retryAfter;
            }
            int doublings =
                    Math.min(MAX_DOUBLINGS, (abandoned - maxAbandoned) / REQUESTS_PER_DOUBLING);
            return slowRetryAfter.multipliedBy(1L << doublings);
        }
    }

    private static final class Request {
        private final Path path;
        private final boolean changes;
        private final CountDownLatch ended = new CountDownLatch(1);
        private volatile long steppedAtNanos = System.nanoTime();
        private volatile boolean abandoned;

        Request(Path path, boolean changes) {
            this.path = path;
            this.changes = changes;
        }

        Duration idle() {
            return Duration.ofNanos(System.nanoTime() - steppedAtNanos);
        }
    }

    private static final Duration POLL = Duration.ofMillis(100);
    private static final ScopedValue<Request> CURRENT = ScopedValue.newInstance();
    private static final List<Request> ABANDONED = new CopyOnWriteArrayList<>();
    private static final ExecutorService THREADS =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().daemon().name("file-request").factory());

    private final String description;
    private final Path path;
    private final Limits limits;

    /** Names the path in errors as {@code kind}, such as "the store". */
    FileRequests(String kind, Path path, Limits limits) {
        this.description = kind + " " + path;
        this.path = path.toAbsolutePath().normalize();
        this.limits = limits;
    }

    /**
     * Records the progress of the current thread's request, if it has one. Call it before each
     * system call that changes a file, and in every loop.
     *
     * @throws InterruptedIOException if the request was abandoned
     */
    static void step() throws InterruptedIOException {
        if (CURRENT.isBound()) {
            Request request = CURRENT.get();
            if (request.abandoned) {
                throw new InterruptedIOException("the request was abandoned");
            }
            request.steppedAtNanos = System.nanoTime();
        }
    }

    @Override
    public <T> T run(boolean changes, Supplier<T> work) {
        try {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            awaitAbandoned(changes);
            return execute(new Request(path, changes), work);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException(ErrorCode.UNAVAILABLE, "the command was interrupted", e);
        }
    }

    private void awaitAbandoned(boolean changes) throws InterruptedException {
        List<Request> blocking =
                ABANDONED.stream()
                        .filter(earlier ->
                                earlier.path.equals(path) && (changes || !earlier.changes))
                        .toList();
        for (Request earlier : blocking) {
            Duration idle = earlier.idle();
            if (idle.compareTo(limits.blockingTime(blocking.size())) < 0
                    && !earlier.ended.await(
                            limits.stall.minus(idle).toNanos(), TimeUnit.NANOSECONDS)) {
                throw stalled();
            }
        }
    }

    /** Never interrupts the request: interrupting a file channel waits for its system call. */
    private <T> T execute(Request request, Supplier<T> work) throws InterruptedException {
        Future<T> result =
                THREADS.submit(() -> {
                    try {
                        return ScopedValue.where(CURRENT, request).call(work::get);
                    } finally {
                        request.ended.countDown();
                        ABANDONED.remove(request);
                    }
                });
        try {
            return await(request, result);
        } finally {
            if (request.ended.getCount() > 0) {
                request.abandoned = true;
                ABANDONED.add(request);
                ABANDONED.removeIf(any -> any.ended.getCount() == 0);
            }
        }
    }

    /** Counts polls instead of time, so that a pause of this process is not taken for a stall. */
    private <T> T await(Request request, Future<T> result) throws InterruptedException {
        long seen = request.steppedAtNanos;
        Duration idle = Duration.ZERO;
        while (idle.compareTo(limits.stall) < 0) {
            try {
                return result.get(POLL.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                long latest = request.steppedAtNanos;
                idle = latest == seen ? idle.plus(POLL) : Duration.ZERO;
                seen = latest;
            } catch (ExecutionException e) {
                if (e.getCause() instanceof Error error) {
                    throw error;
                }
                throw e.getCause() instanceof RuntimeException failure
                        ? failure
                        : new IllegalStateException(e);
            }
        }
        throw stalled();
    }

    private StorageException stalled() {
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "%s has not answered for %s s: check its disk, or its mount and file server"
                        .formatted(description, limits.stall.toSeconds()));
    }
}
