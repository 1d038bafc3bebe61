package io.ashlar.ops.load;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** One run of a workload. Its state belongs to the client's event loop. */
public final class LoadGenerator {

    /**
     * The outcome of a run. As in fio's results, flushes take time but are not counted.
     *
     * @param elapsed the time from the first request to the last reply
     * @param latencies one value for each read and write
     */
    public record Result(Duration elapsed, Latencies latencies) {

        /** Returns the reads and writes per second. */
        public double iops() {
            return latencies.count() * 1e9 / elapsed.toNanos();
        }
    }

    /** How long the last requests may take. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(60);

    private final BlockClient client;
    private final Workload workload;
    private final long positions;
    private final LongSupplier clock;
    private final SplittableRandom random = new SplittableRandom();
    private final Latencies latencies = new Latencies();
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private long startNanos;
    private long durationNanos;
    private long nextPosition;
    private int unflushedWrites;
    private int inFlight;

    LoadGenerator(BlockClient client, Workload workload, long bytes, LongSupplier clock) {
        this.client = client;
        this.workload = workload;
        this.positions = bytes / workload.requestBytes();
        this.clock = clock;
        if (positions == 0) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the volume is smaller than a request of "
                            + workload.requestBytes()
                            + " bytes");
        }
    }

    /**
     * Runs a workload on the first {@code bytes} of a volume, and waits for its end.
     *
     * @throws StorageException if a request fails or gets no reply
     */
    public static Result run(BlockClient client, Workload workload, long bytes, Duration duration) {
        try {
            return new LoadGenerator(client, workload, bytes, System::nanoTime)
                    .start(duration)
                    .orTimeout(duration.plus(REQUEST_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            String reason = cause instanceof TimeoutException ? "no reply" : Reason.of(cause);
            throw new StorageException(ErrorCode.IO, "the benchmark failed: " + reason, cause);
        }
    }

    CompletableFuture<Result> start(Duration duration) {
        byte[][] buffers = new byte[workload.depth()][workload.requestBytes()];
        for (byte[] buffer : buffers) {
            random.nextBytes(buffer);
        }
        client.loop()
                .execute(() -> {
                    startNanos = clock.getAsLong();
                    durationNanos = duration.toNanos();
                    inFlight = buffers.length;
                    for (byte[] buffer : buffers) {
                        submit(buffer, startNanos);
                    }
                });
        return result;
    }

    private void submit(byte[] buffer, long nowNanos) {
        boolean flush = unflushedWrites > 0 && unflushedWrites == workload.writesPerFlush();
        CompletableFuture<?> request;
        if (flush) {
            unflushedWrites = 0;
            request = client.flush();
        } else if (random.nextInt(100) < workload.readPercent()) {
            request = client.read(nextOffset(), buffer);
        } else {
            unflushedWrites++;
            // A read may have filled the buffer with zeros, which a server need not store.
            for (int at = 0; at < buffer.length; at += 512) {
                buffer[at] = (byte) (random.nextInt() | 1);
            }
            request = client.write(nextOffset(), buffer);
        }
        CompletableFuture<?> _ =
                request.thenRun(() -> completed(buffer, nowNanos, flush))
                        .exceptionally(cause -> {
                            result.completeExceptionally(cause);
                            return null;
                        });
    }

    private long nextOffset() {
        long position = workload.random() ? random.nextLong(positions) : nextPosition++ % positions;
        return position * workload.requestBytes();
    }

    private void completed(byte[] buffer, long submittedNanos, boolean flush) {
        long nowNanos = clock.getAsLong();
        if (!flush) {
            latencies.add(nowNanos - submittedNanos);
        }
        if (nowNanos - startNanos < durationNanos && !result.isDone()) {
            submit(buffer, nowNanos);
        } else if (--inFlight == 0) {
            result.complete(new Result(Duration.ofNanos(nowNanos - startNanos), latencies));
        }
    }
}
