package io.ashlar.ops.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.ScheduleCalendars;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.snapshot.SnapshotsReport;
import io.ashlar.ops.volume.LastBackup;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The backup schedules, oldest first, and the live runners.
 *
 * @param problems a warning if there are schedules but no runner
 * @param drills the restore drills of those schedules that have any
 * @param calendars the time zones and weekdays that are not the default, by schedule id
 */
public record ScheduledBackupsReport(
        List<Entry> schedules,
        List<Runner> runners,
        List<Warning> problems,
        List<DrillReport> drills,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Long, ScheduleCalendar> calendars)
        implements Report {

    /**
     * One backup schedule.
     *
     * @param volumes the names of its volumes, which are captured at the same instant
     * @param key the path of the key file on the runners, or {@code store:NAME} for a registered
     *     store
     * @param every the period in seconds
     * @param keep the retention; all its numbers are 0 if nothing is pruned
     * @param state one of {@code running}, {@code waiting} (for a runner), {@code retrying} and
     *     {@code idle}
     * @param runner the runner that is running the schedule now
     * @param lastGood the time when the snapshots of the last successful run were requested
     * @param ageSeconds the number of seconds since {@code lastGood}
     * @param overdue whether no run has succeeded for two periods and a minute
     * @param next the next due time
     * @param failures the number of consecutive failed runs
     * @param failure the error of the last run; empty if it succeeded
     */
    public record Entry(
            long id,
            List<String> volumes,
            String store,
            Optional<String> key,
            long every,
            @JsonUnwrapped ScheduleSummary settings,
            BackupTask.Keep keep,
            String state,
            Optional<String> runner,
            Optional<String> lastGood,
            Optional<Long> ageSeconds,
            boolean overdue,
            String next,
            int failures,
            String failure) {

        private static Entry of(
                Map<VolumeId, String> names, JobRow job, long now, ScheduleSettings settings) {
            JobState state = job.state();
            Optional<Long> good =
                    Optional.of(state.succeededMillis()).filter(millis -> millis != 0);
            return new Entry(
                    job.id(),
                    ScheduleSummary.names(job, names),
                    job.task().store(),
                    Optional.of(job.task().keyFile()).filter(file -> !file.isEmpty()),
                    job.recurrence().every().seconds(),
                    ScheduleSummary.of(settings),
                    job.task().keep(),
                    stateOf(state, now, settings),
                    Optional.of(state.runnerName()).filter(_ -> state.running()),
                    good.map(LastBackup::time),
                    good.map(millis -> LastBackup.age(millis, now)),
                    job.overdue(now),
                    LastBackup.time(settings.next(now)),
                    state.failures(),
                    state.failure());
        }

        private static String stateOf(JobState state, long now, ScheduleSettings settings) {
            if (state.running()) {
                return "running";
            }
            if (state.failures() > 0 && !state.requested()) {
                return "retrying";
            }
            return state.requested() || settings.due(state.startedMillis(), now)
                    ? "waiting"
                    : "idle";
        }

        private String stateText() {
            return state
                    + runner.map(name -> " on " + name).orElse("")
                    + (overdue ? ", overdue" : "")
                    + (failure.isEmpty() ? "" : "; last error: " + failure);
        }
    }

    /** A backup runner that is registered with the metadata group. */
    public record Runner(String name, boolean busy) {}

    /** Reports some of the schedules in the leader's answer, given the names of their volumes. */
    public static ScheduledBackupsReport of(
            MetadataClient metadata,
            Map<VolumeId, String> names,
            Answer.Jobs answer,
            List<JobRow> shown) {
        return of(
                metadata,
                names,
                answer,
                shown,
                DrillReport.read(metadata, names, shown, LastBackup.now(answer)));
    }

    /** Reports these drills with the schedules, instead of reading theirs. */
    public static ScheduledBackupsReport of(
            MetadataClient metadata,
            Map<VolumeId, String> names,
            Answer.Jobs answer,
            List<JobRow> shown,
            List<DrillReport> drills) {
        long now = LastBackup.now(answer);
        ScheduleCalendars calendars = ScheduleCalendars.read(metadata, shown);
        return new ScheduledBackupsReport(
                shown.stream()
                        .map(job -> Entry.of(names, job, now, calendars.settings(job)))
                        .toList(),
                RunnerRow.processes(answer.runners()).stream()
                        .map(row -> new Runner(row.name(), row.job() != 0))
                        .sorted(Comparator.comparing(Runner::name))
                        .toList(),
                answer.runners().isEmpty() && !shown.isEmpty()
                        ? List.of(
                                new Warning(
                                        ProblemKind.NO_RUNNER.id(),
                                        "",
                                        "no runner is alive, so no backup is made: start 'ashlar"
                                                + " runner'"))
                        : List.of(),
                drills,
                calendars.bySchedule());
    }

    @Override
    public String text() {

        TextTable table =
                new TextTable("VOLUMES", "STORE", "EVERY", "KEEP", "LAST GOOD", "NEXT", "STATE");
        for (Entry s : schedules) {
            table.row(
                    String.join(",", s.volumes),
                    s.key.flatMap(StoreReference::name).orElse(s.store),
                    s.settings.period()
                            + s.settings.localTime().map(time -> ", " + time).orElse(""),
                    s.keep.text(),
                    s.ageSeconds.map(age -> SnapshotsReport.age(age) + " ago").orElse("never"),
                    s.next,
                    s.stateText());
        }
        String alive =
                runners.stream()
                        .map(runner -> runner.name + (runner.busy ? " (busy)" : ""))
                        .collect(Collectors.joining(", "));
        return table
                + "\nrunners: "
                + (alive.isEmpty() ? "none" : alive)
                + Warning.text(problems)
                + DrillReport.table(drills);
    }
}
