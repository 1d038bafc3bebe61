package io.ashlar.metadata.catalog;

import io.ashlar.common.time.Timeouts;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.RewriteRule;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;

/**
 * Assigns due backup jobs to idle runners (the processes that execute them), and expires the
 * sessions of silent runners. It runs on the leader.
 *
 * <p>Due jobs are derived from the tables and the time, so a new leader continues where the
 * previous one stopped. Only heartbeats and retry delays are kept in memory. Thread-safe. The
 * caller supplies the time.
 */
public final class JobScheduler {
    /** A runner's session ends after this long without a heartbeat. */
    public static final Duration SESSION =
            Timeouts.configured("runner-session", Duration.ofSeconds(15));

    /** A runner gets no job if its last heartbeat is older than this. */
    private static final long RESPONSIVE_NANOS = Duration.ofSeconds(5).toNanos();

    /**
     * The most time that one check adds to a runner's time without a heartbeat. A longer gap
     * between two checks means that the leader itself was paused.
     */
    private static final long MAX_STEP_NANOS = Duration.ofSeconds(2).toNanos();

    private static final Duration FIRST_RETRY = Duration.ofSeconds(10);
    private static final Duration LONGEST_RETRY = Duration.ofMinutes(15);

    private static final int MAX_BACKLOG = 256;

    private record Session(long silentNanos, boolean busy) {}

    private record Retry(long epoch, long atNanos) {}

    private final Map<Long, Session> sessions = new HashMap<>();
    private final NavigableMap<Long, Retry> retries = new TreeMap<>();
    private final Sweep sweep = new Sweep();

    /** The due jobs that have waited longest, which each poll reads in addition to its page. */
    private List<Long> backlog = List.of();

    private final DoubleSupplier random;
    private long checkedAt;

    /**
     * Creates a scheduler that has received no heartbeats.
     *
     * @param random a source of numbers from 0 to 1, for retry jitter and the choice of runner
     */
    public JobScheduler(DoubleSupplier random) {
        this.random = random;
    }

    /** Resets the state after an election. Every runner gets a full session. */
    public synchronized void restart() {
        sessions.clear();
        retries.clear();
    }

    /** Counts a heartbeat. */
    public synchronized void heard(Query.RunnerHeartbeat heartbeat) {
        sessions.put(heartbeat.runner(), new Session(0, heartbeat.busy()));
    }

    /**
     * Returns the commands that the leader must propose now.
     *
     * @param now the time in ms since 1970, which decides which jobs are due
     * @param nanos a monotonic time, which measures sessions and retry delays
     */
    public synchronized List<Command> due(TablesView tables, long now, long nanos) {
        List<Command> due = new ArrayList<>();
        List<RunnerRow> idle = checkSessions(tables, nanos, due);
        Map<Long, JobRow> jobs = sweep.next(tables.jobs(), List.of(retries));
        backlog.forEach(id -> tables.jobs().get(id).ifPresent(job -> jobs.put(id, job)));
        // The job whose last run started earliest goes first, so that no job starves.
        List<JobRow> waiting =
                jobs.values().stream()
                        .filter(job -> isDue(tables, job, now, nanos))
                        .filter(job -> !ReplicationRule.pauses(tables, job.volumes()))
                        .filter(job -> !RewriteRule.areBeingFilled(tables, job.volumes()))
                        .sorted(Comparator.comparingLong(job -> job.state().startedMillis()))
                        .toList();
        backlog = waiting.stream().limit(MAX_BACKLOG).map(JobRow::id).toList();
        Map<Long, String> stores = new HashMap<>();
        tables.runners().rows().stream()
                .flatMap(runner -> tables.jobs().get(runner.job()).stream())
                .filter(job -> now - job.state().startedMillis() < RunnerRow.LONG_RUN.toMillis())
                .forEach(job -> stores.put(job.state().runner(), job.task().store()));
        for (JobRow job : waiting) {
            if (idle.isEmpty()) {
                break;
            }
            // A store that hangs must not block both sessions of a runner. A long run is exempt,
            // because it would hold up the store's other jobs.
            String store = job.task().store();
            List<RunnerRow> eligible =
                    idle.stream()
                            .filter(row -> !store.equals(stores.get(RunnerRow.partnerOf(row.id()))))
                            .toList();
            if (!eligible.isEmpty()) {
                RunnerRow runner = choose(job.state(), eligible);
                idle.remove(runner);
                stores.put(runner.id(), store);
                due.add(new Command.StartJob(job.id(), job.state().epoch(), runner.id(), now));
            }
        }
        return due;
    }

    /**
     * Adds a command for each expired session to {@code due}, and returns the runners that can take
     * a job.
     */
    private List<RunnerRow> checkSessions(TablesView tables, long nanos, List<Command> due) {
        long step = Math.clamp(nanos - checkedAt, 0, MAX_STEP_NANOS);
        checkedAt = nanos;
        Map<Long, Session> before = Map.copyOf(sessions);
        sessions.clear();
        List<RunnerRow> idle = new ArrayList<>();
        for (RunnerRow runner : tables.runners().rows()) {
            Session last = before.getOrDefault(runner.id(), new Session(0, true));
            long silent = last.silentNanos + step;
            sessions.put(runner.id(), new Session(silent, last.busy));
            if (silent > SESSION.toNanos()) {
                due.add(new Command.RemoveRunner(runner.id(), true));
            } else if (runner.job() == 0 && !last.busy && silent <= RESPONSIVE_NANOS) {
                idle.add(runner);
            }
        }
        return idle;
    }

    private boolean isDue(TablesView tables, JobRow job, long now, long nanos) {
        JobState state = job.state();
        // A job must not start twice in one second, because its snapshots and backups are named
        // after the second in which the run started.
        if (state.running() || now / 1000 == state.startedMillis() / 1000) {
            return false;
        }
        if (state.requested()) {
            return true;
        }
        if (state.failures() == 0) {
            return VolumeSchedules.calendar(tables, job.id())
                    .due(job.recurrence(), state.startedMillis(), now);
        }
        Retry retry = retries.get(job.id());
        if (retry == null || retry.epoch != state.epoch()) {
            retry = new Retry(state.epoch(), nanos + retryDelayNanos(job));
            retries.put(job.id(), retry);
        }
        return nanos - retry.atNanos >= 0;
    }

    /**
     * Exponential backoff with jitter, limited to 15 minutes and to a quarter of the job's period.
     */
    private long retryDelayNanos(JobRow job) {
        long limit =
                Math.min(
                        LONGEST_RETRY.toNanos(),
                        Duration.ofMillis(job.recurrence().millis() / 4).toNanos());
        long ceiling =
                Math.min(limit, FIRST_RETRY.toNanos() << Math.min(job.state().failures() - 1, 10));
        return (long) (ceiling * (1 + random.getAsDouble()) / 2);
    }

    /**
     * Chooses a runner. After a failure it prefers a different one, because the previous runner may
     * lack the key file or the mount of the backup store.
     */
    private RunnerRow choose(JobState state, List<RunnerRow> idle) {
        List<RunnerRow> others =
                idle.stream()
                        .filter(row ->
                                state.failures() == 0 || !row.name().equals(state.runnerName()))
                        .toList();
        List<RunnerRow> candidates = others.isEmpty() ? idle : others;
        return candidates.get(
                Math.min(candidates.size() - 1, (int) (random.getAsDouble() * candidates.size())));
    }
}
