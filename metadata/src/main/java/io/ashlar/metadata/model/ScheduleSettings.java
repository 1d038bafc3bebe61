package io.ashlar.metadata.model;

import io.ashlar.common.config.Period;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The settings of a snapshot schedule or a backup schedule, without its volumes.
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
