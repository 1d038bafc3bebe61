package io.ashlar.ops.work;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One attempt at background work, which a {@link Worker} runs on its own thread. Whatever the work
 * returns or throws becomes the outcome, which is kept so that its report can be repeated after a
 * lost reply. Work may hang and ignore its cancellation, so no method waits for it without a limit.
 * Thread-safe.
 *
 * <p>A constructor must acquire nothing, because a task may be discarded without being started.
 *
 * @param <A> the arguments, which are usually the task's row
 * @param <R> the result
 */
public abstract class Task<A, R> {

    private final String kind;
    private final Object subject;
    private final Object claim;
    private final A arguments;
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private final AtomicBoolean interrupted = new AtomicBoolean();
    private volatile Optional<Thread> thread = Optional.empty();
    private volatile Runnable wake = () -> {};
    private volatile double progress;
    private volatile long cancelledNanos;
    private volatile long endedNanos;
    private volatile Optional<Outcome<R>> outcome = Optional.empty();

    /**
     * Describes the task.
     *
     * @param kind a noun for messages, such as "restore"
     * @param subject what it works on. A worker runs one task for a subject at a time
     * @param claim what entitles this process to the work. A task is cancelled if that changes
     */
    protected Task(String kind, Object subject, Object claim, A arguments) {
        this.kind = kind;
        this.subject = subject;
        this.claim = claim;
        this.arguments = arguments;
    }

    /** Does the work, on the task's own thread. */
    protected abstract R run() throws InterruptedException;

    /**
     * Renews the claim and reports progress. It is called periodically while the task runs.
     *
     * @param latest the arguments as they were last read
     * @throws StorageException {@code UNAVAILABLE} if there is no answer, any other if it is
     *     refused
     */
    protected void renew(A latest) {}

    /** Whether the last renewal is so old that the claim may soon expire. */
    protected boolean isOverdue() {
        return false;
    }

    /** Stores the outcome. A {@link Poller} repeats the call if it throws. */
    protected void report(Outcome<R> result) {}

    /** Whether this task, which has ended, must run again under the same claim. */
    protected boolean isDueAgain(A latest) {
        return false;
    }

    /** Ends any wait that an interrupt does not. It is called once, at the cancellation. */
    protected void onCancel() {}

    /** Requests the next poll now, so that a change is reported at once. */
    protected final void wake() {
        wake.run();
    }

    /** Sets the completed fraction, from 0 to 1. */
    protected final void advance(double fraction) {
        progress = fraction;
    }

    final void start(ThreadFactory threads, Runnable wake) {
        Thread started = threads.newThread(this::execute);
        started.setName(toString());
        this.wake = wake;
        this.thread = Optional.of(started);
        started.start();
    }

    private void execute() {
        Outcome<R> result;
        try {
            result = new Outcome.Returned<>(run());
        } catch (Throwable e) {
            result = new Outcome.Failed<>(e);
        }
        endedNanos = System.nanoTime();
        outcome = Optional.of(result);
        wake();
    }

    /** Reports the outcome. Without one, the task has been abandoned after its cancellation. */
    final void report() {
        report(outcome.orElseGet(() -> new Outcome.Failed<>(cancellation())));
    }

    final Object subject() {
        return subject;
    }

    final boolean hasClaimOf(Task<?, ?> other) {
        return claim.equals(other.claim);
    }

    public final A arguments() {
        return arguments;
    }

    public final double progress() {
        return progress;
    }

    /** The outcome; empty until the work has ended. */
    public final Optional<Outcome<R>> outcome() {
        return outcome;
    }

    public final boolean isRunning() {
        return outcome.isEmpty();
    }

    /** What the work has thrown, if anything. */
    public final Optional<Throwable> failure() {
        return outcome.orElse(null) instanceof Outcome.Failed<R>(Throwable cause)
                ? Optional.of(cause)
                : Optional.empty();
    }

    /** The value of {@link System#nanoTime} when the work ended. */
    final long endedNanos() {
        return endedNanos;
    }

    /** Lets the current step finish. It has no effect on a task that has ended. */
    public final void cancelAfterStep() {
        if (isRunning() && !cancelled.getAndSet(true)) {
            cancelledNanos = System.nanoTime();
            onCancel();
        }
    }

    /**
     * Like {@link #cancelAfterStep}, but interrupts the current step. It does so only once, so that
     * the work can still release its locks and holds.
     */
    public final void cancel() {
        cancelAfterStep();
        if (!interrupted.getAndSet(true)) {
            interrupt();
        }
    }

    /** Interrupts the work or its clean-up. This does not count as a cancellation. */
    protected final void interrupt() {
        thread.ifPresent(Thread::interrupt);
    }

    public final boolean isCancelled() {
        return cancelled.get();
    }

    final Duration sinceCancellation() {
        return Duration.ofNanos(System.nanoTime() - cancelledNanos);
    }

    /** Makes the work of a cancelled task fail, so that it cleans up as after any other failure. */
    public final void checkNotCancelled() {
        if (isCancelled()) {
            throw cancellation();
        }
    }

    private StorageException cancellation() {
        return new StorageException(ErrorCode.CONFLICT, "the " + kind + " was cancelled");
    }

    /** Waits up to {@code limit} or an interrupt, and returns whether the work has ended. */
    public final boolean awaitEnd(Duration limit) {
        try {
            if (thread.isPresent()) {
                thread.get().join(limit);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return !isRunning();
    }

    /** The task's name in the log. */
    @Override
    public String toString() {
        return kind + " " + subject;
    }
}
