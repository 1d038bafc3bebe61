package io.ashlar.ops.runner;

import com.codahale.metrics.Meter;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.work.Attempt;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine for the session between a runner (the daemon that runs scheduled backups) and
 * the metadata group. Each step sends a heartbeat and acts on the answer: it registers the runner,
 * starts the assigned run, reports a run's outcome, or cancels a run that is no longer assigned.
 * Requests are sent one at a time, and if one fails, the next step sends it again if it is still
 * needed. One thread calls {@code step}; any thread may read the metrics.
 */
final class RunnerSession {
    private static final Logger LOG = LoggerFactory.getLogger(RunnerSession.class);

    /**
     * The most cancelled runs that may still be blocked when another run starts, to bound the heap.
     */
    static final int MAX_CANCELLED = 3;

    /** A run that the leader has assigned to this session. */
    private record Assignment(
            long job,
            long epoch,
            long startedNanos,
            BackupJob work,
            Attempt<Command.EndJob> attempt) {
        boolean is(JobRow row) {
            return row.id() == job && row.state().epoch() == epoch;
        }

        Optional<Command.EndJob> outcome() {
            return attempt.outcome()
                    .map(end ->
                            end.orElse(e -> new Command.EndJob(job, epoch, false, e.toString())));
        }
    }

    private final long id;
    private final String name;
    private final BackupJob.Context context;
    private final Duration cancelLimit;
    private final Runnable wake;
    private final Meter succeeded;
    private final Meter failed;
    private final List<Attempt<?>> cancelled;
    private volatile Optional<Assignment> run = Optional.empty();
    private volatile boolean registered;
    private boolean counted;
    private boolean hasJob;

    /**
     * Creates the session without sending a request.
     *
     * @param cancelLimit how long after its cancellation a run is waited for
     * @param wake a callback, invoked on any thread, that requests the next step immediately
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
        this.cancelled = new CopyOnWriteArrayList<>();
    }

    private RunnerSession(RunnerSession first) {
        this.id = RunnerRow.partnerOf(first.id);
        this.name = first.name;
        this.context = first.context;
        this.cancelLimit = first.cancelLimit;
        this.wake = first.wake;
        this.succeeded = first.succeeded;
        this.failed = first.failed;
        this.cancelled = first.cancelled;
    }

    /** Creates the runner's second session, which shares the limit on cancelled runs. */
    RunnerSession partner() {
        return new RunnerSession(this);
    }

    /**
     * Sends one heartbeat and acts on the answer. A run continues while the metadata group does not
     * answer. If the job is reassigned in the meantime, the new run takes over the lock in the
     * backup store, which fences the old run.
     *
     * @return whether the runner has just become free for a job
     * @throws StorageException if a request failed or was refused
     */
    boolean step() {
        return step(true);
    }

    /**
     * Like {@link #step()}. If {@code available} is false, it asks the leader for no further job.
     */
    boolean step(boolean available) {
        Answer answer =
                context.metadata()
                        .ask(new Query.RunnerHeartbeat(id, !available || working().isPresent()));
        Answer.Jobs told = Answers.expect(answer, Answer.Jobs.class);
        Optional<JobRow> assigned = told.jobs().stream().findFirst();
        hasJob = assigned.isPresent();
        Optional<Assignment> current = run.filter(last -> assigned.filter(last::is).isPresent());
        if (current.isEmpty() && cancel()) {
            LOG.warn("cancelling the current backup: it was unscheduled or reassigned");
            count(false);
            run = Optional.empty();
        }
        cancelled.removeIf(last -> !last.isRunning());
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
        // A cancelled run has no more effect, but gets a moment to free its memory and its lock.
        cancelled.removeIf(last -> last.awaitCleanup(cancelLimit));
        if (cancelled.size() > MAX_CANCELLED) {
            submit(
                    new Command.EndJob(
                            job.id(),
                            job.state().epoch(),
                            false,
                            "runner '%s' is still busy with %d cancelled backups: restart it if this lasts"
                                    .formatted(name, cancelled.size())));
            return;
        }
        BackupJob work = new BackupJob(job, context);
        long now = context.clock().nanos();
        Attempt<Command.EndJob> attempt =
                Attempt.startOnPlatformThread("job-" + job.id(), work, wake);
        run = Optional.of(new Assignment(job.id(), job.state().epoch(), now, work, attempt));
        counted = false;
    }

    /** Cancels the current run, and returns whether it was still working. */
    private boolean cancel() {
        Optional<Attempt<Command.EndJob>> stopped =
                run.map(Assignment::attempt).filter(Attempt::cancel);
        stopped.ifPresent(cancelled::add);
        return stopped.isPresent();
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
        context.metadata().submit(command, Answer.Done.class);
    }

    /**
     * Reports or cancels the current run, and ends the session so that another runner can take over
     * at once. Call it after the last step.
     */
    void end() {
        Optional<Command.EndJob> outcome =
                run.flatMap(Assignment::outcome).filter(Command.EndJob::complete);
        cancel();
        cancelled.forEach(last -> last.awaitCleanup(cancelLimit));
        if (registered) {
            outcome.ifPresent(context.metadata()::submit); // refused if the run has ended already
            submit(new Command.RemoveRunner(id, false));
        }
    }

    /** Ends a session that has no job. The next step opens it again. */
    void leave() {
        submit(new Command.RemoveRunner(id, false));
        registered = false;
    }

    /** Whether the answer to the last heartbeat assigned a job. */
    boolean hasJob() {
        return hasJob;
    }

    /** Whether the current run waits for a store that does not answer. */
    boolean isBlocked() {
        return working().filter(last -> last.work().isBlocked()).isPresent();
    }

    /** Whether the current run has lasted so long that other jobs should not wait for it. */
    boolean isLong() {
        return working()
                .filter(last ->
                        context.clock().nanos() - last.startedNanos()
                                >= RunnerRow.LONG_RUN.toNanos())
                .isPresent();
    }

    private Optional<Assignment> working() {
        return run.filter(last -> last.attempt().isRunning());
    }

    boolean registered() {
        return registered;
    }

    RunnerReading reading(int unresponsiveStores) {
        long now = context.clock().nanos();
        return working()
                .map(last ->
                        new RunnerReading(
                                registered,
                                true,
                                (now - last.startedNanos()) / 1e9,
                                last.work().progress(),
                                unresponsiveStores,
                                cancelled.size()))
                .orElseGet(() ->
                        new RunnerReading(
                                registered, false, 0, 0, unresponsiveStores, cancelled.size()));
    }
}
