package io.ashlar.ops.report;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.ScheduleCalendars;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleRow;
import java.time.Instant;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The snapshot schedules, oldest first. */
public record SchedulesReport(List<Schedule> schedules) implements Report {

    /**
     * One snapshot schedule.
     *
     * @param volumes the names of its volumes, which are captured at the same instant
     * @param every the period in seconds
     * @param period the period in human-readable form
     * @param at the time of day, in the schedule's time zone, from which periods are counted
     * @param keep the number of snapshots kept per volume
     * @param next the next due time
     * @param failure the error of the last run; empty if it succeeded
     */
    public record Schedule(
            long id,
            List<String> volumes,
            long every,
            String period,
            String at,
            int keep,
            String next,
            String failure) {

        private static Schedule of(
                Map<VolumeId, String> names,
                ScheduleRow row,
                Instant now,
                ScheduleCalendar calendar) {
            return new Schedule(
                    row.id(),
                    row.volumes().stream()
                            .flatMap(id -> Optional.ofNullable(names.get(id)).stream())
                            .toList(),
                    row.every().seconds(),
                    row.every().toString(),
                    LocalTime.ofSecondOfDay(row.recurrence().atSeconds()).toString(),
                    row.keep(),
                    Instant.ofEpochMilli(calendar.next(row.recurrence(), now.toEpochMilli()))
                            .truncatedTo(ChronoUnit.SECONDS)
                            .toString(),
                    row.failure());
        }
    }

    /** Builds the report from the schedule rows and the volumes' names. */
    public static SchedulesReport of(
            Map<VolumeId, String> names, List<ScheduleRow> rows, Instant now) {
        return of(names, rows, now, ScheduleCalendars.NONE);
    }

    static SchedulesReport of(
            Map<VolumeId, String> names,
            List<ScheduleRow> rows,
            Instant now,
            ScheduleCalendars calendars) {
        return new SchedulesReport(
                rows.stream()
                        .map(row -> Schedule.of(names, row, now, calendars.of(row.id())))
                        .toList());
    }

    @Override
    public String text() {
        return text(ScheduleCalendars.NONE);
    }

    String text(ScheduleCalendars calendars) {
        boolean utc = calendars.bySchedule().isEmpty();
        TextTable table =
                new TextTable("VOLUMES", "EVERY", utc ? "AT (UTC)" : "AT", "KEEP", "NEXT", "STATE");
        for (Schedule s : schedules) {
            table.row(
                    String.join(",", s.volumes),
                    s.period,
                    utc ? s.at : calendars.of(s.id).describe(new Period(s.every), s.at),
                    s.keep,
                    s.next,
                    s.failure.isEmpty() ? "well" : "failed: " + s.failure);
        }
        return table.toString();
    }
}
