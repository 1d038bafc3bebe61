package io.ashlar.metadata.model;

import io.ashlar.common.config.Period;
import io.ashlar.common.config.ShellWord;
import java.time.Duration;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The settings of a schedule, without its volumes: when it runs, what it does, and what it keeps.
 * Commands, events, rows, selectors and replicas all carry this record whole.
 *
 * @param keep the number of snapshots to keep; 0 in a backup schedule
 * @param backup empty in a snapshot schedule
 * @param drillEvery the interval between the restore drills of a backup schedule
 * @param calendar empty for UTC and Monday
 */
public record ScheduleSettings(
        Recurrence recurrence,
        int keep,
        Optional<BackupTask> backup,
        Optional<Period> drillEvery,
        Optional<ScheduleCalendar> calendar) {

    /** The kind of task that a schedule runs. */
    public enum Kind {
        SNAPSHOT,
        BACKUP;

        /** Returns the word for it in commands and messages. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final Duration MAX_PERIOD = Duration.ofDays(366);

    /** Whether a period exceeds a year, the limit for snapshots, backups and restore drills. */
    public static boolean isTooLong(Period every) {
        return every.seconds() > MAX_PERIOD.toSeconds();
    }

    /** Returns the settings of a snapshot schedule. */
    public static ScheduleSettings ofSnapshots(Recurrence recurrence, int keep) {
        return new ScheduleSettings(
                recurrence, keep, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Returns the settings of a backup schedule. */
    public static ScheduleSettings ofBackups(
            Recurrence recurrence, BackupTask task, Optional<Period> drillEvery) {
        return new ScheduleSettings(recurrence, 0, Optional.of(task), drillEvery, Optional.empty());
    }

    /** Returns a copy with this calendar. */
    public ScheduleSettings with(Optional<ScheduleCalendar> other) {
        return new ScheduleSettings(recurrence, keep, backup, drillEvery, other);
    }

    /** Returns a copy with this drill period. */
    public ScheduleSettings withDrills(Optional<Period> every) {
        return new ScheduleSettings(recurrence, keep, backup, every, calendar);
    }

    /** Returns the part that a schedule's own row stores. */
    public ScheduleSettings inRow() {
        return with(Optional.empty()).withDrills(Optional.empty());
    }

    public Kind kind() {
        return backup.isPresent() ? Kind.BACKUP : Kind.SNAPSHOT;
    }

    /**
     * Returns the level of an event that stores these settings, which is that of the newest one in
     * use. A new setting gets the level of the {@link ClusterVersion} that adds it. The others are
     * frozen.
     */
    public int level() {
        if (calendar.isPresent()) {
            return 15;
        }
        if (drillEvery.isPresent()) {
            return 11;
        }
        return backup.isPresent() ? 7 : 4;
    }

    /** Returns why these settings are invalid in any cluster, if they are. */
    public Optional<String> problem() {
        if (isTooLong(recurrence.every())) {
            return Optional.of(
                    "the period of a %s schedule is at most a year, not %s"
                            .formatted(kind().word(), recurrence.every()));
        }
        if (recurrence.atSeconds() < 0
                || recurrence.atSeconds() >= Duration.ofDays(1).toSeconds()) {
            return Optional.of(recurrence.atSeconds() + " s after midnight is not a time of day");
        }
        if (drillEvery.filter(ScheduleSettings::isTooLong).isPresent()) {
            return Optional.of(
                    "the period of restore drills is at most a year, not " + drillEvery.get());
        }
        if (backup.isPresent() ? keep != 0 : drillEvery.isPresent()) {
            return Optional.of("a schedule cannot have settings of both snapshots and backups");
        }
        if (backup.isEmpty() && keep < 1) {
            return Optional.of("keep at least 1 snapshot, not " + keep);
        }
        if (backup.filter(task -> task.keep().hasNegativeCount()).isPresent()) {
            return Optional.of("the number of backups to keep cannot be negative");
        }
        return calendar.flatMap(local -> local.problem(recurrence.every()));
    }

    /** Returns the first due time after {@code now}. Times are in ms since 1970. */
    public long next(long now) {
        return calendar.orElse(ScheduleCalendar.DEFAULT).next(recurrence, now);
    }

    /** Whether a due time has passed since {@code last}. */
    public boolean due(long last, long now) {
        return calendar.orElse(ScheduleCalendar.DEFAULT).due(recurrence, last, now);
    }

    /** Returns the options with which a command line sets these settings. */
    public String toOptions() {
        Period every = recurrence.every();
        return "--every "
                + every
                + (recurrence.atSeconds() == 0 ? "" : " --at " + recurrence.timeOfDay())
                + calendar.map(local -> " --time-zone " + ShellWord.of(local.timeZone())).orElse("")
                + weekday().map(day -> " --on " + day).orElse("")
                + (keep == 0 ? "" : " --keep " + keep)
                + backup.map(task -> " " + task.toOptions()).orElse("")
                + drillEvery.map(period -> " --drill-every " + period).orElse("");
    }

    /** Returns the weekday of a schedule with a calendar, if all its runs are on that day. */
    public Optional<String> weekday() {
        return calendar.flatMap(local -> local.weekdayOf(recurrence.every()));
    }

    /**
     * Describes what a volume can have only one schedule of: backups to one store, or snapshots
     * with one period. Cluster events store this text, so it must not change.
     */
    public String purpose() {
        return backup.map(task -> "backups to " + task.store())
                .orElseGet(() -> "snapshots every " + recurrence.every());
    }

    /**
     * Combines settings of the same purpose, so that the result runs as often and keeps backups for
     * as long as each. The time of day is that of the shorter period, or else this one. The key is
     * this one, unless only the other settings have one.
     */
    public ScheduleSettings merge(ScheduleSettings other) {
        ScheduleSettings first = other.recurrence.millis() < recurrence.millis() ? other : this;
        Period every = first.recurrence.every();
        return new ScheduleSettings(
                first.recurrence,
                Math.max(keep, other.keep),
                backup.map(_ -> merge(taskFor(every), other.taskFor(every))),
                Stream.concat(drillEvery.stream(), other.drillEvery.stream())
                        .min(Comparator.comparingLong(Period::seconds)),
                first.calendar);
    }

    private static BackupTask merge(BackupTask a, BackupTask b) {
        return new BackupTask(
                a.store(),
                a.keyFile().isEmpty() ? b.keyFile() : a.keyFile(),
                RetentionMerge.union(a.keep(), b.keep()));
    }

    private BackupTask taskFor(Period every) {
        BackupTask task = backup.orElseThrow();
        return new BackupTask(
                task.store(),
                task.keyFile(),
                RetentionMerge.forShorterPeriod(task.keep(), recurrence.every(), every));
    }

    /** Returns a copy with a changed backup task, if it has one. */
    public ScheduleSettings withBackup(UnaryOperator<BackupTask> change) {
        return new ScheduleSettings(recurrence, keep, backup.map(change), drillEvery, calendar);
    }
}
