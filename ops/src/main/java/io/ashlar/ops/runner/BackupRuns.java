package io.ashlar.ops.runner;

import com.codahale.metrics.Meter;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.ops.work.Task;
import io.ashlar.ops.work.TaskKind;
import io.ashlar.ops.work.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/**
 * The runs of scheduled backups, which the leader assigns in its answers to the runner's
 * heartbeats. If a job is reassigned while the group does not answer, the new run takes over the
 * lock in the backup store, which fences the old run.
 *
 * <p>The leader assigns one job to a session, so the runner opens a spare session while its run is
 * long, or blocked by a store. Unless a run is long, the leader gives the two sessions jobs for
 * different stores. One thread polls; any thread may read the state.
 */
final class BackupRuns implements TaskKind<BackupJob> {

    /** The most cancelled runs that may still be blocked when another starts, to bound the heap. */
    static final int MAX_CANCELLED = 3;

    private static final Duration HEARTBEAT = Duration.ofSeconds(2);

    /**
     * The heartbeat interval just after the runner has become free. It is short because, if jobs
     * are queued, the leader assigns the next one within a second.
     */
    private static final Duration FAST_HEARTBEAT = Duration.ofMillis(250);

    private static final int FAST_HEARTBEATS = 6;

    private enum Spare {
        CLOSED,
        OPEN,
        /** The leader has been asked for no further job, but may just have assigned one. */
        CLOSING
    }

    private final long mainId;
    private final long spareId;
    private final String name;
    private final BackupJob.Context context;
    private final Worker<BackupJob> worker;
    private final Runnable onFree;
    private final Meter succeeded;
    private final Meter failed;
    private final CountDownLatch firstRegistration = new CountDownLatch(1);

    /** The sessions that the leader may know. */
    private final Set<Long> opened = new HashSet<>();

    private Spare spare = Spare.CLOSED;
    private int fastHeartbeats;
    private volatile boolean registered;

    /**
     * Creates the kind without sending a request.
     *
     * @param cleanupTime how long a cancelled run, which has no more effect, may delay the next one
     *     to free its memory and its lock
     * @param onFree is called when the runner has registered, or has reported a run
     */
    BackupRuns(
            long id,
            String name,
            BackupJob.Context context,
            Duration cleanupTime,
            Metrics metrics,
            Runnable onFree) {
        this.mainId = id;
        this.spareId = RunnerRow.partnerOf(id);
        this.name = name;
        this.context = context;
        this.worker = new Worker<>(Worker.PLATFORM, Worker.UNLIMITED, cleanupTime);
        this.onFree = onFree;
        this.succeeded = metrics.registry().meter("runner.runs.succeeded");
        this.failed = metrics.registry().meter("runner.runs.failed");
    }

    @Override
    public Worker<BackupJob> worker() {
        return worker;
    }

    @Override
    public Poll<BackupJob> poll() {
        List<BackupJob> runs = new ArrayList<>();
        List<Command> registrations = new ArrayList<>();
        boolean known = heartbeat(mainId, true, runs);
        if (!known) {
            registrations.add(new Command.RegisterRunner(mainId, name));
        } else if (!registered) {
            firstRegistration.countDown();
            becameFree();
        }
        registered = known;
        if (working(mainId).filter(run -> run.isBlocked() || run.isLong()).isPresent()) {
            spare = Spare.OPEN;
            if (!heartbeat(spareId, true, runs)) {
                registrations.add(new Command.RegisterRunner(spareId, name));
                fastHeartbeats = FAST_HEARTBEATS;
            }
        } else if (spare != Spare.CLOSED) {
            closeSpareWhenIdle(runs);
        }
        fastHeartbeats = Math.max(0, fastHeartbeats - 1);
        return new Poll<>(runs, registrations, fastHeartbeats > 0 ? FAST_HEARTBEAT : HEARTBEAT);
    }

    /** Adds the session's run to {@code runs}, and returns whether the leader knows the session. */
    private boolean heartbeat(long session, boolean available, List<BackupJob> runs) {
        Query query =
                new Query.RunnerHeartbeat(session, !available || working(session).isPresent());
        Answer.Jobs told = context.metadata().ask(query, Answer.Jobs.class);
        opened.add(session);
        told.jobs().stream()
                .findFirst()
                .ifPresent(job -> runs.add(new BackupJob(session, job, context, this)));
        return !told.runners().isEmpty();
    }

    private void closeSpareWhenIdle(List<BackupJob> runs) {
        int others = runs.size();
        heartbeat(spareId, false, runs);
        if (spare == Spare.CLOSING && runs.size() == others) {
            leave(spareId);
            spare = Spare.CLOSED;
        } else {
            spare = Spare.CLOSING;
        }
    }

    private void leave(long session) {
        context.metadata().submit(new Command.RemoveRunner(session, false), Answer.Done.class);
        opened.remove(session);
    }

    /**
     * Reports the complete runs, and ends the sessions, so that another runner can take over at
     * once. That also frees the claims of all other kinds.
     */
    @Override
    public void close() {
        worker.tasks().stream()
                .filter(run -> !run.isCancelled())
                .flatMap(run -> run.outcome().map(run::command).stream())
                .filter(Command.EndJob::complete)
                .forEach(context.metadata()::submit); // refused if the run has ended already
        List.copyOf(opened).forEach(this::leave);
    }

    void becameFree() {
        fastHeartbeats = FAST_HEARTBEATS;
        onFree.run();
    }

    void count(boolean success) {
        (success ? succeeded : failed).mark();
    }

    /** Throws if too many cancelled runs still have their memory. */
    void checkRoom() {
        int cancelled = cancelledRuns();
        if (cancelled > MAX_CANCELLED) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "runner '%s' is still busy with %d cancelled backups: restart it if this lasts"
                            .formatted(name, cancelled));
        }
    }

    private int cancelledRuns() {
        return (int) worker.running().stream().filter(Task::isCancelled).count();
    }

    private Optional<BackupJob> working(long session) {
        return worker.find(session).filter(run -> run.isRunning() && !run.isCancelled());
    }

    /** Whether both sessions are blocked, so that the runner can take no job. */
    boolean isStuck() {
        return Stream.of(mainId, spareId)
                .allMatch(session -> working(session).filter(BackupJob::isBlocked).isPresent());
    }

    void awaitRegistered() throws InterruptedException {
        firstRegistration.await();
    }

    /** Describes the main session's run, or else the spare's. */
    RunnerReading reading(int unresponsiveStores) {
        Optional<BackupJob> run = working(mainId).or(() -> working(spareId));
        return new RunnerReading(
                registered,
                run.isPresent(),
                run.map(last -> last.age().toNanos() / 1e9).orElse(0.0),
                run.map(Task::progress).orElse(0.0),
                unresponsiveStores,
                cancelledRuns());
    }
}
