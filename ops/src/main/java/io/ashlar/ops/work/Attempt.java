package io.ashlar.ops.work;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One execution of background work, on its own thread. Whatever the work returns or throws becomes
 * the outcome, which is kept so that its report can be repeated after a lost reply. Work may hang
 * and ignore its cancellation, so no method waits for cancelled work without a limit. Thread-safe.
 */
public final class Attempt<T> {

    /** Cancelled work that has not ended after this many heartbeats is interrupted. */
    static final int HEARTBEATS_TO_INTERRUPT = 2;

    /** After this many, it is abandoned even if it has not cleaned up. */
    static final int HEARTBEATS_TO_ABANDON = 8;

    /** What an attempt executes. */
    public interface Work<T> {
        T run() throws InterruptedException;

        /** Prevents further steps from starting. Another thread calls it, at most once. */
        default void cancel() {}
    }

    private final Work<T> work;
    private final Thread thread;
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private volatile long cancelledNanos;
    private volatile long endedNanos;
    private volatile Optional<Outcome<T>> outcome = Optional.empty();

    private Attempt(Thread.Builder builder, Work<T> work, Runnable ended) {
        this.work = work;
        this.thread = builder.unstarted(() -> execute(ended));
    }

    /** Starts work on a virtual thread. */
    public static <T> Attempt<T> start(String name, Work<T> work) {
        return new Attempt<>(Thread.ofVirtual().name(name), work, () -> {}).started();
    }

    /**
     * Starts work that may block in a file system, where a virtual thread would keep its carrier
     * from other work. The thread calls {@code ended} once there is an outcome.
     */
    public static <T> Attempt<T> startOnPlatformThread(String name, Work<T> work, Runnable ended) {
        return new Attempt<>(Thread.ofPlatform().daemon().name(name), work, ended).started();
    }

    private Attempt<T> started() {
        thread.start();
        return this;
    }

    private void execute(Runnable ended) {
        Outcome<T> result;
        try {
            result = new Outcome.Returned<>(work.run());
        } catch (Throwable e) {
            result = new Outcome.Failed<>(e);
        }
        endedNanos = System.nanoTime();
        outcome = Optional.of(result);
        ended.run();
    }

    /** The outcome; empty while the work runs. */
    public Optional<Outcome<T>> outcome() {
        return outcome;
    }

    public boolean isRunning() {
        return outcome.isEmpty();
    }

    /** What the work has thrown, if anything. */
    public Optional<Throwable> failure() {
        return outcome.orElse(null) instanceof Outcome.Failed<T>(Throwable cause)
                ? Optional.of(cause)
                : Optional.empty();
    }

    /** The value of {@link System#nanoTime} when the work ended. */
    public long endedNanos() {
        return endedNanos;
    }

    /**
     * Lets the current step finish. Returns false if the work had already ended or been cancelled.
     */
    public boolean cancelAfterStep() {
        if (!isRunning() || cancelled.getAndSet(true)) {
            return false;
        }
        cancelledNanos = System.nanoTime();
        work.cancel();
        return true;
    }

    /**
     * Like {@link #cancelAfterStep}, but interrupts the current step. It does so only once, so that
     * the work can still release its locks and holds.
     */
    public boolean cancel() {
        boolean first = cancelAfterStep();
        if (first) {
            thread.interrupt();
        }
        return first;
    }

    /** Like {@link #cancel}, but also interrupts the clean-up of work that was cancelled before. */
    public void abort() {
        cancelAfterStep();
        thread.interrupt();
    }

    public boolean isCancelled() {
        return cancelled.get();
    }

    /** Waits up to {@code limit} or an interrupt, and returns whether the work has ended. */
    public boolean awaitEnd(Duration limit) {
        try {
            thread.join(limit);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return !isRunning();
    }

    /** Like {@link #awaitEnd}, but the limit counts from the cancellation. */
    public boolean awaitCleanup(Duration limit) {
        return awaitEnd(limit.minusNanos(System.nanoTime() - cancelledNanos));
    }

    /**
     * Sends heartbeats from the calling thread until the work ends. If they stop earlier, the work
     * is aborted.
     *
     * @return the outcome; empty if the work was cancelled and did not end in time
     * @throws StorageException if the claim is lost or overdue
     */
    public Optional<Outcome<T>> supervise(Claim claim, Duration firstDelay, Duration interval)
            throws InterruptedException {
        try {
            Duration delay = firstDelay;
            int sinceCancellation = 0;
            while (sinceCancellation < HEARTBEATS_TO_ABANDON && !thread.join(delay)) {
                heartbeat(claim);
                delay = interval;
                sinceCancellation += claim.isCancelled() ? 1 : 0;
                if (sinceCancellation == HEARTBEATS_TO_INTERRUPT) {
                    cancel();
                }
            }
            return outcome;
        } finally {
            abort();
        }
    }

    private static void heartbeat(Claim claim) {
        try {
            claim.heartbeat();
        } catch (StorageException e) {
            if (e.code() != ErrorCode.UNAVAILABLE || claim.isOverdue()) {
                throw e;
            }
        }
    }
}
