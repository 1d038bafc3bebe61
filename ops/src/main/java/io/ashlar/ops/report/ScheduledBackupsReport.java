package io.ashlar.ops.report;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.ScheduleCalendars;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.StoreReference;
import java.time.LocalTime;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The backup schedules, oldest first, and the live runners.
 *
 * @param problems a warning if there are schedules but no runner
 */
public record ScheduledBackupsReport(
        List<Schedule> schedules, List<Runner> runners, List<Warning> problems) implements Report {

    /**
     * One backup schedule.
     *
     * @param volumes the names of its volumes, which are captured at the same instant
     * @param key the path of the key file on the runners, or {@code store:NAME} for a registered
     *     store
     * @param every the period in seconds
     * @param period the period in human-readable form
     * @param at the time of day, in the schedule's time zone, from which periods are counted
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
    public record Schedule(
            long id,
            List<String> volumes,
            String store,
            Optional<String> key,
            long every,
            String period,
            String at,
            BackupTask.Keep keep,
            String state,
            Optional<String> runner,
            Optional<String> lastGood,
            Optional<Long> ageSeconds,
            boolean overdue,
            String next,
            int failures,
            String failure) {

        private static Schedule of(
                Map<VolumeId, String> names, JobRow job, long now, ScheduleCalendar calendar) {
            JobState state = job.state();
            Optional<Long> good =
                    Optional.of(state.succeededMillis()).filter(millis -> millis != 0);
            return new Schedule(
                    job.id(),
                    job.volumes().stream()
                            .flatMap(id -> Optional.ofNullable(names.get(id)).stream())
                            .toList(),
                    job.task().store(),
                    Optional.of(job.task().keyFile()).filter(file -> !file.isEmpty()),
                    job.recurrence().every().seconds(),
                    job.recurrence().every().toString(),
                    LocalTime.ofSecondOfDay(job.recurrence().atSeconds()).toString(),
                    job.task().keep(),
                    stateOf(job, now, calendar),
                    Optional.of(state.runnerName()).filter(_ -> state.running()),
                    good.map(LastBackup::time),
                    good.map(millis -> LastBackup.age(millis, now)),
                    job.overdue(now),
                    LastBackup.time(calendar.next(job.recurrence(), now)),
                    state.failures(),
                    state.failure());
        }

        private static String stateOf(JobRow job, long now, ScheduleCalendar calendar) {
            JobState state = job.state();
            if (state.running()) {
                return "running";
            }
            if (state.failures() > 0 && !state.requested()) {
                return "retrying";
            }
            return state.requested() || calendar.due(job.recurrence(), state.startedMillis(), now)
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

    /** Builds the report from the leader's answer and the volumes' names. */
    public static ScheduledBackupsReport of(Map<VolumeId, String> names, Answer.Jobs answer) {
        return of(names, answer, ScheduleCalendars.NONE);
    }

    /** Like {@link #of(Map, Answer.Jobs)}, for schedules that may have calendars. */
    public static ScheduledBackupsReport of(
            Map<VolumeId, String> names, Answer.Jobs answer, ScheduleCalendars calendars) {
        long now = LastBackup.now(answer);
        return new ScheduledBackupsReport(
                answer.jobs().stream()
                        .map(job -> Schedule.of(names, job, now, calendars.of(job.id())))
                        .toList(),
                RunnerRow.processes(answer.runners()).stream()
                        .map(row -> new Runner(row.name(), row.job() != 0))
                        .sorted(Comparator.comparing(Runner::name))
                        .toList(),
                answer.runners().isEmpty() && !answer.jobs().isEmpty()
                        ? List.of(
                                new Warning(
                                        ProblemKind.NO_RUNNER.id(),
                                        "",
                                        "no runner is alive, so no backup is made: start 'ashlar"
                                                + " runner'"))
                        : List.of());
    }

    @Override
    public String text() {
        return text(ScheduleCalendars.NONE);
    }

    String text(ScheduleCalendars calendars) {
        TextTable table =
                new TextTable("VOLUMES", "STORE", "EVERY", "KEEP", "LAST GOOD", "NEXT", "STATE");
        for (Schedule s : schedules) {
            table.row(
                    String.join(",", s.volumes),
                    s.key.flatMap(StoreReference::name).orElse(s.store),
                    s.period
                            + calendars
                                    .find(s.id)
                                    .map(calendar ->
                                            ", " + calendar.describe(new Period(s.every), s.at))
                                    .orElse(""),
                    keepText(s.keep),
                    s.ageSeconds.map(age -> SnapshotsReport.age(age) + " ago").orElse("never"),
                    s.next,
                    s.stateText());
        }
        String alive =
                runners.stream()
                        .map(runner -> runner.name + (runner.busy ? " (busy)" : ""))
                        .collect(Collectors.joining(", "));
        return table + "\nrunners: " + (alive.isEmpty() ? "none" : alive) + Warning.text(problems);
    }

    static String keepText(BackupTask.Keep keep) {
        Map<String, Integer> rules = new LinkedHashMap<>();
        rules.put("last", keep.last());
        rules.put("hourly", keep.hourly());
        rules.put("daily", keep.daily());
        rules.put("weekly", keep.weekly());
        rules.put("monthly", keep.monthly());
        rules.values().removeIf(count -> count == 0);
        return rules.isEmpty()
                ? "all"
                : rules.entrySet().stream()
                        .map(rule -> rule.getValue() + " " + rule.getKey())
                        .collect(Collectors.joining(", "));
    }
}
