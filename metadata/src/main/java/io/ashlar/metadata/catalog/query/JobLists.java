package io.ashlar.metadata.catalog.query;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Answers queries about backup jobs and their restore drills. Due drills follow from the tables and
 * the time alone, and runners claim them.
 */
public final class JobLists {
    private static final long FIRST_RETRY_MILLIS = Duration.ofMinutes(1).toMillis();

    /** A drill reads a whole backup, so its retries are much rarer than those of a backup. */
    private static final long LONGEST_RETRY_MILLIS = Duration.ofHours(12).toMillis();

    /** How much longer the runner of a failed drill waits, because it may lack the key file. */
    private static final long SAME_RUNNER_DELAY_MILLIS = Duration.ofSeconds(5).toMillis();

    private JobLists() {}

    public static Answer answer(TablesView tables, LeaderView leader, Query.ListJobs q) {

        return new Answer.Jobs(
                q.volumes().isEmpty()
                        ? tables.jobs().rows()
                        : VolumeSchedules.jobs(tables, q.volumes()),
                tables.runners().rows(),
                q.volumes().stream().flatMap(id -> tables.backups().get(id).stream()).toList(),
                leader.nowMillis());
    }

    public static Answer answer(TablesView tables, LeaderView leader, Query.RunnerHeartbeat q) {
        Optional<RunnerRow> runner = tables.runners().get(q.runner());
        return new Answer.Jobs(
                runner.flatMap(row -> tables.jobs().get(row.job())).stream().toList(),
                runner.stream().toList(),
                List.of(),
                leader.nowMillis());
    }

    public static Answer answer(TablesView tables, Query.ListDrills q) {
        return new Answer.Drills(
                q.jobs().isEmpty()
                        ? tables.table(Schema.DRILLS).rows()
                        : q.jobs().stream()
                                .flatMap(job -> tables.table(Schema.DRILLS).get(job).stream())
                                .toList(),
                List.of());
    }

    public static Answer answer(TablesView tables, Query.NextDrill q, long now) {
        List<DrillRow> next =
                DrillRule.ofRunner(tables, q.runner())
                        .or(() ->
                                tables.runners()
                                        .get(q.runner())
                                        .flatMap(runner -> mostDue(tables, runner, now)))
                        .stream()
                        .toList();
        return new Answer.Drills(next, next.stream().map(row -> job(tables, row)).toList());
    }

    /**
     * Requested drills go first, and then the one that last started earliest, so that none starves.
     */
    private static Optional<DrillRow> mostDue(TablesView tables, RunnerRow runner, long now) {
        return tables.table(Schema.DRILLS).rows().stream()
                .filter(row -> !row.state().running() && isDue(row, runner, now))
                .sorted(
                        Comparator.comparing((DrillRow row) -> !row.state().requested())
                                .thenComparingLong(row -> row.state().startedMillis()))
                .filter(row -> job(tables, row).state().succeededMillis() != 0)
                .findFirst();
    }

    private static boolean isDue(DrillRow row, RunnerRow runner, long now) {
        JobState state = row.state();
        if (state.requested() || row.every().isEmpty()) {
            return state.requested();
        }
        if (state.failures() == 0) {
            return state.epoch() == 0 || hasPassed(row.periodMillis(), state.startedMillis(), now);
        }
        long delay =
                Math.min(
                        Math.min(LONGEST_RETRY_MILLIS, row.periodMillis() / 4),
                        FIRST_RETRY_MILLIS << Math.min(2 * (state.failures() - 1), 10));
        return hasPassed(
                delay + (runner.name().equals(state.runnerName()) ? SAME_RUNNER_DELAY_MILLIS : 0),
                Math.max(state.startedMillis(), row.endedMillis()),
                now);
    }

    /** A start that lies further in the future than the interval came from a wrong clock. */
    private static boolean hasPassed(long interval, long since, long now) {
        return Math.abs(now - since) >= interval;
    }

    private static JobRow job(TablesView tables, DrillRow row) {
        return tables.jobs().require(row.job());
    }
}
