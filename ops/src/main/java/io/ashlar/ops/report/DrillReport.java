package io.ashlar.ops.report;

import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobState;
import java.util.List;
import java.util.Optional;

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

    static DrillReport of(DrillRow row, List<String> volumes, String store, long now) {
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

    String lastGoodText() {
        return ageSeconds.map(age -> SnapshotsReport.age(age) + " ago").orElse("never");
    }

    String stateText() {
        return state
                + runner.map(name -> " on " + name).orElse("")
                + (overdue ? ", overdue" : "")
                + (failure.isEmpty() ? "" : "; last error: " + failure);
    }
}
