package io.ashlar.ops.scale;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Timing and threading helpers for the benchmark steps. */
final class Timing {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private Timing() {}

    static double seconds(Runnable work) {
        long began = System.nanoTime();
        work.run();
        return since(began);
    }

    static double since(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    static void pause(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    static void until(BooleanSupplier condition) {
        long began = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (since(began) > TIMEOUT.toSeconds()) {
                throw new IllegalStateException("not within " + TIMEOUT);
            }
            pause(Duration.ofMillis(200));
        }
    }

    /** Runs each task on its own platform thread, because clients block in native code. */
    static CompletableFuture<Void> atOnce(int count, IntConsumer work) {
        return CompletableFuture.allOf(
                IntStream.range(0, count)
                        .mapToObj(i ->
                                CompletableFuture.runAsync(
                                        () -> work.accept(i), Thread.ofPlatform().daemon()::start))
                        .toArray(CompletableFuture<?>[]::new));
    }
}
