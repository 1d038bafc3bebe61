package io.ashlar.ops.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.ScheduleCalendars;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.report.Times;
import io.ashlar.ops.report.Warning;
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
     * @param next the next due time
     */
    public record Entry(
            long id,
            List<String> volumes,
            String store,
            Optional<String> key,
            long every,
            @JsonUnwrapped ScheduleSummary settings,
            BackupTask.Keep keep,
            @JsonUnwrapped RunState runs,
            String next) {

        private static Entry of(
                Map<VolumeId, String> names, JobRow job, long now, ScheduleSettings settings) {
            return new Entry(
                    job.id(),
                    ScheduleSummary.names(job, names),
                    job.task().store(),
                    Optional.of(job.task().keyFile()).filter(file -> !file.isEmpty()),
                    job.recurrence().every().seconds(),
                    ScheduleSummary.of(settings),
                    job.task().keep(),
                    RunState.of(job, settings, now),
                    Times.utc(settings.next(now)));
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
                    s.settings.period() + s.settings.details().map(time -> ", " + time).orElse(""),
                    s.keep.text(),
                    s.runs.lastGoodText(),
                    s.next,
                    s.runs.text());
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
