package io.ashlar.ops.runner;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.JobRow;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Executes one run of a backup job on its own thread, and holds the outcome. Thread-safe. */
final class Run {
    private final JobRow job;
    private final BackupJob work;
    private final long startedNanos;
    private final Thread thread;
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private volatile long cancelledNanos;
    private volatile Optional<Command.EndJob> outcome = Optional.empty();

    /**
     * Creates the run without starting it. {@code ended} is called once the outcome is available.
     */
    Run(JobRow job, BackupJob.Context context, Runnable ended) {
        this.job = job;
        this.work = new BackupJob(job, context);
        this.startedNanos = context.clock().nanos();
        this.thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("job-" + job.id())
                        .unstarted(() -> {
                            outcome = Optional.of(work.run());
                            ended.run();
                        });
    }

    void start() {
        thread.start();
    }

    /** Whether this is the run that the job's row describes. */
    boolean is(JobRow row) {
        return row.id() == job.id() && row.state().epoch() == job.state().epoch();
    }

    /** The outcome of the run; empty while the run is in progress. */
    Optional<Command.EndJob> outcome() {
        return outcome;
    }

    /**
     * Cancels the run. Its thread is interrupted only once, so that it can still release its lock
     * in the store. Returns false if the run had already ended or been cancelled.
     */
    boolean cancel() {
        if (outcome.isPresent() || cancelled.getAndSet(true)) {
            return false;
        }
        cancelledNanos = System.nanoTime();
        work.cancel();
        thread.interrupt();
        return true;
    }

    /**
     * Waits for a cancelled run to end, until {@code limit} after its cancellation. Returns whether
     * it has ended.
     */
    boolean awaitEnd(Duration limit) {
        try {
            return thread.join(limit.minusNanos(System.nanoTime() - cancelledNanos));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    long startedNanos() {
        return startedNanos;
    }

    double progress() {
        return work.progress();
    }

    boolean isBlocked() {
        return work.isBlocked();
    }
}
