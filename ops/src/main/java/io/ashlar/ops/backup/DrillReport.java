package io.ashlar.ops.backup;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.snapshot.SnapshotsReport;
import io.ashlar.ops.volume.LastBackup;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * The restore drills of a backup schedule.
 *
 * @param schedule the id of the backup schedule
 * @param period the interval between drills; empty if they run only on request
 * @param state one of {@code running}, {@code waiting} (for a backup or a runner), {@code failed}
 *     and {@code idle}
 * @param runner the runner that is running a drill now
 * @param lastGood the time when the last successful drill began
 * @param ageSeconds the number of seconds since {@code lastGood}
 * @param overdue whether no drill has succeeded for two periods and a minute
 * @param failures the number of consecutive failed drills
 * @param failure the error of the last drill; empty if it succeeded
 */
public record DrillReport(
        long schedule,
        List<String> volumes,
        String store,
        Optional<String> period,
        String state,
        Optional<String> runner,
        Optional<String> lastGood,
        Optional<Long> ageSeconds,
        boolean overdue,
        int failures,
        String failure) {

    /** The most schedules in one query. */
    private static final int PAGE = 1000;

    private static DrillReport of(DrillRow row, List<String> volumes, String store, long now) {
        JobState state = row.state();
        Optional<Long> good = Optional.of(state.succeededMillis()).filter(millis -> millis != 0);
        return new DrillReport(
                row.job(),
                volumes,
                store,
                row.every().map(Period::toString),
                stateOf(row, now),
                Optional.of(state.runnerName()).filter(_ -> state.running()),
                good.map(LastBackup::time),
                good.map(millis -> LastBackup.age(millis, now)),
                row.overdue(now),
                state.failures(),
                row.failure());
    }

    private static String stateOf(DrillRow row, long now) {
        JobState state = row.state();
        if (state.running()) {
            return "running";
        }
        if (state.failures() > 0 && !state.requested()) {
            return "failed";
        }
        return state.requested()
                        || (row.every().isPresent()
                                && now - state.startedMillis() >= row.periodMillis())
                ? "waiting"
                : "idle";
    }

    /** Reads the drills of these schedules, given the names of their volumes. */
    static List<DrillReport> read(
            MetadataClient metadata, Map<VolumeId, String> names, List<JobRow> jobs, long now) {
        Map<Long, DrillRow> rows = new HashMap<>();
        jobs.stream()
                .map(JobRow::id)
                .gather(Gatherers.windowFixed(PAGE))
                .flatMap(page ->
                        metadata
                                .ask(new Query.ListDrills(page), Answer.Drills.class)
                                .drills()
                                .stream())
                .forEach(row -> rows.put(row.job(), row));
        return jobs.stream()
                .flatMap(job ->
                        Stream.ofNullable(rows.get(job.id()))
                                .map(row ->
                                        of(
                                                row,
                                                ScheduleSummary.names(job, names),
                                                job.task().store(),
                                                now)))
                .toList();
    }

    /** Returns the table that follows another report; empty if there are no drills. */
    static String table(List<DrillReport> drills) {
        TextTable table = new TextTable("RESTORE DRILLS", "STORE", "EVERY", "LAST GOOD", "STATE");
        for (DrillReport drill : drills) {
            table.row(
                    String.join(",", drill.volumes),
                    drill.store,
                    drill.period.orElse("-"),
                    drill.ageSeconds.map(age -> SnapshotsReport.age(age) + " ago").orElse("never"),
                    drill.stateText());
        }
        return drills.isEmpty() ? "" : "\n\n" + table;
    }

    private String stateText() {
        return state
                + runner.map(name -> " on " + name).orElse("")
                + (overdue ? ", overdue" : "")
                + (failure.isEmpty() ? "" : "; last error: " + failure);
    }
}
