package io.ashlar.ops.backup;

import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.ops.report.Times;
import io.ashlar.ops.snapshot.SnapshotsReport;
import io.ashlar.ops.volume.LastBackup;
import java.util.Optional;

/**
 * How the runs of a backup schedule, or its drills, have gone.
 *
 * @param state {@code running}, {@code waiting} or {@code idle}; after a failure, {@code retrying}
 *     for backups and {@code failed} for drills
 * @param runner the runner that is running it now
 * @param lastGood the time when the last successful run began
 * @param ageSeconds the number of seconds since {@code lastGood}
 * @param overdue whether no run has succeeded for two periods and a minute
 * @param failures the number of consecutive failed runs
 * @param failure the error of the last run; empty if it succeeded
 */
public record RunState(
        String state,
        Optional<String> runner,
        Optional<String> lastGood,
        Optional<Long> ageSeconds,
        boolean overdue,
        int failures,
        String failure) {

    static RunState of(JobRow job, ScheduleSettings settings, long now) {
        JobState state = job.state();
        String word = word(state, "retrying", settings.due(state.startedMillis(), now));
        return of(state, word, job.overdue(now), state.failure(), now);
    }

    static RunState of(DrillRow row, long now) {
        JobState state = row.state();
        boolean due = row.every().isPresent() && now - state.startedMillis() >= row.periodMillis();
        return of(state, word(state, "failed", due), row.overdue(now), row.failure(), now);
    }

    private static RunState of(
            JobState state, String word, boolean overdue, String failure, long now) {
        Optional<Long> good = Optional.of(state.succeededMillis()).filter(millis -> millis != 0);
        return new RunState(
                word,
                Optional.of(state.runnerName()).filter(_ -> state.running()),
                good.map(Times::utc),
                good.map(millis -> LastBackup.age(millis, now)),
                overdue,
                state.failures(),
                failure);
    }

    private static String word(JobState state, String afterFailure, boolean due) {
        if (state.running()) {
            return "running";
        }
        if (state.failures() > 0 && !state.requested()) {
            return afterFailure;
        }
        return state.requested() || due ? "waiting" : "idle";
    }

    String lastGoodText() {
        return ageSeconds.map(age -> SnapshotsReport.age(age) + " ago").orElse("never");
    }

    String text() {
        return state
                + runner.map(name -> " on " + name).orElse("")
                + (overdue ? ", overdue" : "")
                + (failure.isEmpty() ? "" : "; last error: " + failure);
    }
}
