package io.ashlar.ops.runner;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.JobRow;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** The thread of one run. Thread-safe. */
final class Run {
    private final JobRow job;
    private final BackupJob work;
    private final long startedNanos;
    private final Thread thread;
    private final AtomicBoolean cancelled = new AtomicBoolean();
    private volatile Optional<Command.EndJob> outcome = Optional.empty();

    /** Does not start yet; {@code ended} is called when there is an outcome. */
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

    /** Empty while it is working. */
    Optional<Command.EndJob> outcome() {
        return outcome;
    }

    /** Interrupts it once, so that it can still release its lock. False if that was not needed. */
    boolean cancel() {
        if (outcome.isPresent() || cancelled.getAndSet(true)) {
            return false;
        }
        work.cancel();
        thread.interrupt();
        return true;
    }

    /** Whether it has ended within this time. */
    boolean awaitEnd(Duration limit) {
        try {
            return thread.join(limit);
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
}
