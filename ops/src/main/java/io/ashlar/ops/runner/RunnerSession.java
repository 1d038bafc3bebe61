package io.ashlar.ops.runner;

import com.codahale.metrics.Meter;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.JobRow;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a runner do what the answer to its heartbeat says: register, start the assigned run, report
 * its outcome, or cancel a run that is no longer assigned. Each step has one request in flight, and
 * the next step repeats what is still needed. One thread steps; any may read the metrics.
 */
final class RunnerSession {
    private static final Logger LOG = LoggerFactory.getLogger(RunnerSession.class);

    private final long id;
    private final String name;
    private final BackupJob.Context context;
    private final Duration cancelLimit;
    private final Runnable wake;
    private final Meter succeeded;
    private final Meter failed;
    private volatile Optional<Run> run = Optional.empty();
    private volatile boolean registered;
    private boolean counted;

    /**
     * Sends nothing yet.
     *
     * @param cancelLimit how long a cancelled run may take to end
     * @param wake called by any thread when the next step should not wait
     */
    RunnerSession(
            long id,
            String name,
            BackupJob.Context context,
            Duration cancelLimit,
            Metrics metrics,
            Runnable wake) {
        this.id = id;
        this.name = name;
        this.context = context;
        this.cancelLimit = cancelLimit;
        this.wake = wake;
        this.succeeded = metrics.registry().meter("runner.runs.succeeded");
        this.failed = metrics.registry().meter("runner.runs.failed");
    }

    /**
     * Sends one heartbeat and acts on the answer. A run continues while the group does not answer:
     * if it has a successor by then, the store's lock fences it.
     *
     * @return whether the runner has just become free for a job
     * @throws StorageException if a request failed or was refused
     */
    boolean step() {
        Answer answer =
                context.metadata().ask(new Query.RunnerHeartbeat(id, working().isPresent()));
        Answer.Jobs told = RunCalls.accept(answer, Answer.Jobs.class);
        Optional<JobRow> assigned = told.jobs().stream().findFirst();
        Optional<Run> current = run.filter(last -> assigned.filter(last::is).isPresent());
        if (current.isEmpty() && run.map(Run::cancel).orElse(false)) {
            LOG.warn("cancelling the current backup: it was unscheduled or reassigned");
            count(false);
        }
        registered = !told.runners().isEmpty();
        if (!registered) {
            submit(new Command.RegisterRunner(id, name));
            registered = true;
            return true;
        }
        if (current.isEmpty()) {
            assigned.ifPresent(this::start);
            return false;
        }
        Optional<Command.EndJob> outcome = current.get().outcome();
        outcome.ifPresent(this::report);
        return outcome.isPresent();
    }

    private void start(JobRow job) {
        // One backup at a time bounds the heap. The leader gives the job to another runner.
        if (working().filter(last -> !last.awaitEnd(cancelLimit)).isPresent()) {
            submit(
                    new Command.EndJob(
                            job.id(),
                            job.state().epoch(),
                            false,
                            "runner '%s' is still busy with a cancelled backup".formatted(name)));
            return;
        }
        Run next = new Run(job, context, wake);
        run = Optional.of(next);
        counted = false;
        next.start();
    }

    private void report(Command.EndJob outcome) {
        if (!counted && !outcome.failure().isEmpty()) {
            LOG.warn("backup schedule {}: {}", outcome.job(), outcome.failure());
        }
        count(outcome.failure().isEmpty());
        submit(outcome);
    }

    private void count(boolean success) {
        if (!counted) {
            (success ? succeeded : failed).mark();
            counted = true;
        }
    }

    private void submit(Command command) {
        RunCalls.accept(context.metadata().submit(command), Answer.Done.class);
    }

    /**
     * After the last step: reports or cancels the run, and ends the session so that a successor
     * starts at once.
     */
    void end() {
        Optional<Command.EndJob> outcome =
                run.flatMap(Run::outcome).filter(Command.EndJob::complete);
        working()
                .ifPresent(last -> {
                    last.cancel();
                    last.awaitEnd(cancelLimit);
                });
        if (registered) {
            outcome.ifPresent(context.metadata()::submit); // refused if the run has ended already
            submit(new Command.RemoveRunner(id, false));
        }
    }

    private Optional<Run> working() {
        return run.filter(last -> last.outcome().isEmpty());
    }

    boolean registered() {
        return registered;
    }

    RunnerReading reading() {
        long now = context.clock().nanos();
        return working()
                .map(last ->
                        new RunnerReading(
                                registered,
                                true,
                                (now - last.startedNanos()) / 1e9,
                                last.progress()))
                .orElseGet(() -> new RunnerReading(registered, false, 0, 0));
    }
}
