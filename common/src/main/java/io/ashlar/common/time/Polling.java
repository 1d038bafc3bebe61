package io.ashlar.common.time;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Paces a loop that waits for a change: the first polls come quickly, and later ones less often.
 */
public final class Polling {

    private static final Duration FIRST_INTERVAL = Duration.ofMillis(20);
    private static final Duration LONGEST_INTERVAL = Duration.ofMillis(500);
    private static final Duration LONGEST_QUICK_INTERVAL = Duration.ofMillis(200);

    private final Backoff backoff;
    private final long startNanos = System.nanoTime();

    /** For an operation that may take minutes. */
    public Polling() {
        this(LONGEST_INTERVAL);
    }

    private Polling(Duration longestInterval) {
        backoff = new Backoff(FIRST_INTERVAL, longestInterval);
    }

    /** For a change that normally takes seconds at most. */
    public static Polling quick() {
        return new Polling(LONGEST_QUICK_INTERVAL);
    }

    /** Polls until a condition holds. Returns false after the timeout, or an interrupt. */
    public static boolean until(Duration timeout, BooleanSupplier done) {
        return until(timeout, done::getAsBoolean, holds -> holds);
    }

    /**
     * Polls until a value is {@code done}. Returns it, or the last one after the timeout or an
     * interrupt.
     */
    public static <T> T until(Duration timeout, Supplier<T> poll, Predicate<T> done) {
        Polling polling = quick();
        T value = poll.get();
        while (!done.test(value) && polling.pauseWithin(timeout)) {
            value = poll.get();
        }
        return value;
    }

    /**
     * Repeats a request while it fails with one of the {@code temporary} codes.
     *
     * @throws StorageException the last failure, after the timeout or an interrupt
     */
    public static <T> T retry(Duration timeout, Set<ErrorCode> temporary, Supplier<T> request) {
        Polling polling = quick();
        while (true) {
            try {
                return request.get();
            } catch (StorageException e) {
                if (!temporary.contains(e.code()) || !polling.pauseWithin(timeout)) {
                    throw e;
                }
            }
        }
    }

    /** Like the other {@code retry}, for a request without a result. */
    public static void retry(Duration timeout, Set<ErrorCode> temporary, Runnable request) {
        retry(
                timeout,
                temporary,
                () -> {
                    request.run();
                    return true;
                });
    }

    /** Runs a task again and again, with a pause in between, until the thread is interrupted. */
    public static void repeat(Duration pause, Runnable task) {
        try {
            while (true) {
                task.run();
                Thread.sleep(pause);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Like {@link #until}, but at this object's pace, from its start, and despite interrupts. */
    public <T> T await(Duration timeout, Supplier<T> poll, Predicate<T> done) {
        T value = poll.get();
        while (!done.test(value) && !exceeds(timeout)) {
            pause();
            value = poll.get();
        }
        return value;
    }

    /** Waits until the next poll is due. Returns false after the timeout, or an interrupt. */
    public boolean pauseWithin(Duration timeout) {
        if (exceeds(timeout) || Thread.currentThread().isInterrupted()) {
            return false;
        }
        pause();
        return true;
    }

    /** Whether this much time has passed since the loop began. */
    public boolean exceeds(Duration timeout) {
        return Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) >= 0;
    }

    /** Waits until the next poll is due. */
    public void pause() {
        LockSupport.parkNanos(backoff.next().toNanos());
    }
}
