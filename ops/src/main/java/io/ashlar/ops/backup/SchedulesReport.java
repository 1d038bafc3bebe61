package io.ashlar.ops.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.ScheduleCalendars;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.report.Times;
import java.util.List;
import java.util.Map;

/**
 * The snapshot schedules, oldest first.
 *
 * @param calendars the time zones and weekdays that are not the default, by schedule id
 */
public record SchedulesReport(
        List<Entry> schedules,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Long, ScheduleCalendar> calendars)
        implements Report {

    /**
     * One snapshot schedule.
     *
     * @param volumes the names of its volumes, which are captured at the same instant
     * @param every the period in seconds
     * @param keep the number of snapshots kept per volume
     * @param next the next due time
     * @param failure the error of the last run; empty if it succeeded
     */
    public record Entry(
            long id,
            List<String> volumes,
            long every,
            @JsonUnwrapped ScheduleSummary settings,
            int keep,
            String next,
            String failure) {

        private static Entry of(
                Schedule row, ScheduleSettings settings, Map<VolumeId, String> names) {
            return new Entry(
                    row.id(),
                    ScheduleSummary.names(row, names),
                    row.recurrence().every().seconds(),
                    ScheduleSummary.of(settings),
                    settings.keep(),
                    Times.utc(settings.next(System.currentTimeMillis())),
                    row.failure());
        }

        private String details() {
            return settings.details()
                    .orElseGet(() ->
                            ScheduleCalendar.DEFAULT.describe(new Period(every), settings.at()));
        }
    }

    /** Reports these schedules, given the names of their volumes. */
    public static SchedulesReport of(
            MetadataClient metadata, Map<VolumeId, String> names, List<Schedule> rows) {
        ScheduleCalendars calendars = ScheduleCalendars.read(metadata, rows);
        return new SchedulesReport(
                rows.stream().map(row -> Entry.of(row, calendars.settings(row), names)).toList(),
                calendars.bySchedule());
    }

    @Override
    public String text() {
        boolean utc = schedules.stream().allMatch(s -> s.settings.details().isEmpty());
        TextTable table =
                new TextTable("VOLUMES", "EVERY", utc ? "AT (UTC)" : "AT", "KEEP", "NEXT", "STATE");
        for (Entry s : schedules) {
            table.row(
                    String.join(",", s.volumes),
                    s.settings.period(),
                    utc ? s.settings.at() : s.details(),
                    s.keep,
                    s.next,
                    s.failure.isEmpty() ? "well" : "failed: " + s.failure);
        }
        return table.toString();
    }
}
