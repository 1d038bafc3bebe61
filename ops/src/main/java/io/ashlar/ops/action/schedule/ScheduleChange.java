package io.ashlar.ops.action.schedule;

import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.common.config.Period;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.SelectorStatus;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The times that a user gives for a new or existing schedule. Every setting that is omitted keeps
 * its value. The methods choose the existing schedule among the {@code current} ones.
 */
public record ScheduleChange(
        Period every, Optional<LocalTime> at, Optional<String> timeZone, Optional<String> weekday) {

    /** The retention rules that a user gives. A count of 0 removes its rule. */
    public record Keep(
            Optional<Integer> last,
            Optional<Integer> hourly,
            Optional<Integer> daily,
            Optional<Integer> weekly,
            Optional<Integer> monthly) {
        /** Changes no rule. */
        public static final Keep UNCHANGED =
                new Keep(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty());

        BackupTask.Keep applyTo(BackupTask.Keep before) {
            return new BackupTask.Keep(
                    last.orElse(before.last()),
                    hourly.orElse(before.hourly()),
                    daily.orElse(before.daily()),
                    weekly.orElse(before.weekly()),
                    monthly.orElse(before.monthly()));
        }
    }

    /** The interval between restore drills; empty if they are off. */
    public record Drills(Optional<Period> every) {
        /** Parses a period or {@code off}, or throws {@link IllegalArgumentException}. */
        public static Drills parse(String text) {
            return new Drills(
                    text.equals("off") ? Optional.empty() : Optional.of(Period.parse(text)));
        }
    }

    /** Returns the settings of a snapshot schedule. */
    public ScheduleSettings ofSnapshots(List<ScheduleSettings> current, int keep) {
        Optional<ScheduleSettings> before =
                current.stream()
                        .filter(row ->
                                row.backup().isEmpty() && row.recurrence().every().equals(every))
                        .findFirst();
        return ScheduleSettings.ofSnapshots(recurrence(before), keep).with(calendar(before));
    }

    /**
     * Returns the settings of a backup schedule.
     *
     * @param store the store and its key
     */
    public ScheduleSettings ofBackups(
            List<ScheduleSettings> current, BackupTask store, Keep keep, Optional<Drills> drills) {
        Optional<ScheduleSettings> before =
                current.stream()
                        .filter(row ->
                                row.backup()
                                        .map(BackupTask::store)
                                        .equals(Optional.of(store.store())))
                        .findFirst();
        BackupTask earlier = before.flatMap(ScheduleSettings::backup).orElse(store);
        BackupTask task =
                new BackupTask(
                        store.store(),
                        store.keyFile().isEmpty() ? earlier.keyFile() : store.keyFile(),
                        keep.applyTo(earlier.keep()));
        Optional<Period> drillEvery =
                drills.map(Drills::every).orElse(before.flatMap(ScheduleSettings::drillEvery));
        return ScheduleSettings.ofBackups(recurrence(before), task, drillEvery)
                .with(calendar(before));
    }

    private Recurrence recurrence(Optional<ScheduleSettings> before) {
        return new Recurrence(
                every,
                at.map(time -> (long) time.toSecondOfDay())
                        .or(() -> before.map(row -> row.recurrence().atSeconds()))
                        .orElse(0L));
    }

    /** A zone or weekday ends if the new period cannot have one. */
    private Optional<ScheduleCalendar> calendar(Optional<ScheduleSettings> before) {
        Optional<ScheduleCalendar> kept =
                before.flatMap(ScheduleSettings::calendar)
                        .filter(_ -> ScheduleCalendar.allows(every));
        return ScheduleCalendar.parse(
                every,
                timeZone.or(() -> kept.map(ScheduleCalendar::timeZone)),
                weekday.or(() -> kept.flatMap(calendar -> calendar.weekdayOf(every))));
    }

    /** Returns the schedules that a change for these volumes may concern. */
    public static List<ScheduleSettings> ofVolumes(MetadataClient cluster, List<String> volumes) {
        return volumes.stream()
                .limit(1)
                .flatMap(name -> cluster.findView(new Query.ShowVolume(name)).stream())
                .flatMap(view -> cluster.schedulesOf(view.volume().id()).stream())
                .map(AppliedSchedule::settings)
                .toList();
    }

    /** Returns the settings of the selectors with exactly these labels. */
    public static List<ScheduleSettings> ofSelectors(
            MetadataClient cluster, Map<String, String> labels) {
        return cluster
                .ask(new Query.ListSelectors(false), Answer.Selectors.class)
                .selectors()
                .stream()
                .map(SelectorStatus::row)
                .filter(row -> row.labels().equals(labels))
                .map(SelectorRow::settings)
                .toList();
    }
}
