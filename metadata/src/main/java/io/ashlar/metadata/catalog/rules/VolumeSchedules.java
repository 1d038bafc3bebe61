package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.VolumeSchedule;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the schedules of volumes, without reading those of other volumes, and their calendars. */
public final class VolumeSchedules {

    private VolumeSchedules() {}

    /** Returns the backup schedules that include one of these volumes, oldest first. */
    public static List<JobRow> jobs(TablesView tables, List<VolumeId> volumes) {
        return ids(tables, volumes).flatMap(id -> tables.jobs().get(id).stream()).toList();
    }

    /** Returns the snapshot schedules that include one of these volumes, oldest first. */
    public static List<ScheduleRow> snapshots(TablesView tables, List<VolumeId> volumes) {
        return ids(tables, volumes).flatMap(id -> tables.schedules().get(id).stream()).toList();
    }

    /** Returns the schedules of any kind that include one of these volumes, oldest first. */
    public static List<Schedule> all(TablesView tables, List<VolumeId> volumes) {
        return ids(tables, volumes).flatMap(id -> find(tables, id).stream()).toList();
    }

    /** Returns the schedules that these volumes have for the purpose of these settings. */
    public static List<Schedule> samePurpose(
            TablesView tables, List<VolumeId> volumes, ScheduleSettings settings) {
        return all(tables, volumes).stream()
                .filter(row -> row.settings().purpose().equals(settings.purpose()))
                .toList();
    }

    public static Optional<Schedule> find(TablesView tables, long id) {
        return tables.jobs().get(id).map(Schedule.class::cast).or(() -> tables.schedules().get(id));
    }

    /** Returns all settings of a schedule, including those that its row lacks. */
    public static ScheduleSettings settings(TablesView tables, Schedule row) {
        return row.settings()
                .with(findCalendar(tables, row.id()))
                .withDrills(DrillRule.period(tables, row.id()));
    }

    /** Returns the answer to a command that has set this schedule. */
    public static Answer answer(TablesView tables, Schedule row) {
        return switch (row) {
            case ScheduleRow snapshots -> new Answer.Schedules(List.of(snapshots));
            case JobRow job -> new Answer.Jobs(List.of(job), tables.runners().rows(), List.of(), 0);
        };
    }

    /** Returns all schedules of a volume, oldest first. */
    public static List<AppliedSchedule> applied(TablesView tables, VolumeId volume) {
        return all(tables, List.of(volume)).stream()
                .map(row ->
                        new AppliedSchedule(
                                settings(tables, row),
                                SelectorRule.isDerived(tables, row),
                                row.volumes().size() > 1,
                                ProtectionRule.isProtected(tables, row.id())))
                .toList();
    }

    private static Stream<Long> ids(TablesView tables, List<VolumeId> volumes) {
        Set<Long> ids = new TreeSet<>();
        for (VolumeId volume : volumes) {
            ids.addAll(
                    tables.table(Schema.VOLUME_SCHEDULES)
                            .rows(
                                    new VolumeSchedule(volume, 0),
                                    new VolumeSchedule(volume, Long.MAX_VALUE)));
        }
        return ids.stream();
    }

    public static Optional<ScheduleCalendar> findCalendar(TablesView tables, long schedule) {
        return tables.table(Schema.CALENDARS).get(schedule);
    }

    /** Returns a schedule's calendar, or the default. */
    public static ScheduleCalendar calendar(TablesView tables, long schedule) {
        return findCalendar(tables, schedule).orElse(ScheduleCalendar.DEFAULT);
    }

    /** Sets a schedule's calendar, or removes it. */
    public static void setCalendar(
            Tables tables, long schedule, Optional<ScheduleCalendar> calendar) {
        if (calendar.isPresent()) {
            tables.put(Schema.CALENDARS, schedule, calendar.get());
        } else if (findCalendar(tables, schedule).isPresent()) {
            tables.remove(Schema.CALENDARS, schedule);
        }
    }

    public static Answer answer(TablesView tables, Query.ListCalendars q) {
        Map<Long, ScheduleCalendar> found = new TreeMap<>();
        q.schedules().forEach(id -> findCalendar(tables, id).ifPresent(row -> found.put(id, row)));
        return new Answer.Calendars(found);
    }
}
