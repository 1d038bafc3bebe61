package io.ashlar.ops.backup;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.ops.cluster.Arguments;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;

/**
 * The settings that a user gives for a new or existing schedule of any kind, as text. Every setting
 * that is omitted keeps its value. The command line and the API both parse them here, and the
 * components are fields of the API's requests.
 */
public record ScheduleChange(
        @JsonPropertyDescription(ScheduleSummary.PERIOD) String period,
        @JsonPropertyDescription(ScheduleSummary.AT) Optional<String> at,
        @JsonPropertyDescription(ScheduleSummary.TIME_ZONE) Optional<String> timeZone,
        @JsonPropertyDescription(ScheduleSummary.WEEKDAY) Optional<String> weekday) {

    /**
     * The rules for the backups to keep. A backup is kept if any rule keeps it, and all are kept
     * without a rule. In a change, a count of 0 removes its rule.
     */
    public record Retention(
            @JsonPropertyDescription("Keeps the newest N backups.") Optional<Integer> last,
            @JsonPropertyDescription(
                            "Keeps the newest backup of each of the last N hours that have one.")
                    Optional<Integer> hourly,
            Optional<Integer> daily,
            Optional<Integer> weekly,
            Optional<Integer> monthly) {

        /** Returns the rules that are set. */
        public static Retention of(BackupTask.Keep keep) {
            return new Retention(
                    rule(keep.last()),
                    rule(keep.hourly()),
                    rule(keep.daily()),
                    rule(keep.weekly()),
                    rule(keep.monthly()));
        }

        private static Optional<Integer> rule(int count) {
            return Optional.of(count).filter(_ -> count > 0);
        }

        private BackupTask.Keep applyTo(BackupTask.Keep before) {
            return new BackupTask.Keep(
                    last.orElse(before.last()),
                    hourly.orElse(before.hourly()),
                    daily.orElse(before.daily()),
                    weekly.orElse(before.weekly()),
                    monthly.orElse(before.monthly()));
        }
    }

    /**
     * Parses a time of day.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static LocalTime parseTime(String text) {
        try {
            return LocalTime.parse(text);
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a time of day; write for example 02:30", e);
        }
    }

    /** Parses a period or {@code off}, or throws {@link IllegalArgumentException}. */
    public static Optional<Period> parseDrills(String text) {
        return text.equals("off") ? Optional.empty() : Optional.of(Period.parse(text));
    }

    /** Returns the settings of a snapshot schedule, given those that its volumes have now. */
    public ScheduleSettings ofSnapshots(List<ScheduleSettings> current, int keep) {
        ScheduleSettings fresh = ScheduleSettings.ofSnapshots(midnight(), keep);
        return withTimes(fresh, previous(current, fresh));
    }

    /**
     * Returns the settings of a backup schedule, given those that its volumes have now.
     *
     * @param store the store and its key
     * @param drills the interval between restore drills, or {@code off}
     */
    public ScheduleSettings ofBackups(
            List<ScheduleSettings> current,
            BackupTask store,
            Optional<Retention> keep,
            Optional<String> drills) {
        ScheduleSettings before =
                previous(current, ScheduleSettings.ofBackups(midnight(), store, Optional.empty()));
        BackupTask earlier = before.backup().orElseThrow();
        BackupTask task =
                new BackupTask(
                        store.store(),
                        store.keyFile().isEmpty() ? earlier.keyFile() : store.keyFile(),
                        keep.map(rules -> rules.applyTo(earlier.keep())).orElse(earlier.keep()));
        Optional<Period> drillEvery =
                drills.isPresent()
                        ? Arguments.checked(() -> parseDrills(drills.get()))
                        : before.drillEvery();
        return withTimes(ScheduleSettings.ofBackups(midnight(), task, drillEvery), before);
    }

    private Recurrence midnight() {
        return new Recurrence(Arguments.checked(() -> Period.parse(period)), 0);
    }

    /** Returns the current settings with the same purpose, or else the fresh ones. */
    private static ScheduleSettings previous(
            List<ScheduleSettings> current, ScheduleSettings fresh) {
        return current.stream()
                .filter(each -> each.purpose().equals(fresh.purpose()))
                .findFirst()
                .orElse(fresh);
    }

    /** Adds the settings that all kinds have to those of the task. */
    private ScheduleSettings withTimes(ScheduleSettings task, ScheduleSettings before) {
        Period every = task.recurrence().every();
        long atSeconds =
                Arguments.checked(() -> at.map(text -> (long) parseTime(text).toSecondOfDay()))
                        .orElse(before.recurrence().atSeconds());
        // A zone or weekday ends if the new period cannot have one.
        Optional<ScheduleCalendar> kept =
                before.calendar().filter(_ -> ScheduleCalendar.allows(every));
        return new ScheduleSettings(
                new Recurrence(every, atSeconds),
                task.keep(),
                task.backup(),
                task.drillEvery(),
                ScheduleCalendar.parse(
                        every,
                        timeZone.or(() -> kept.map(ScheduleCalendar::timeZone)),
                        weekday.or(() -> kept.flatMap(calendar -> calendar.weekdayOf(every)))));
    }
}
