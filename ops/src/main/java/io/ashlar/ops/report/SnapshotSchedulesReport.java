package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.ScheduleCalendars;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleRow;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The snapshot schedules, with their calendars.
 *
 * @param report its fields are fields of this report's JSON
 * @param calendars the time zones and weekdays that are not the default, by schedule id
 */
public record SnapshotSchedulesReport(
        @JsonUnwrapped SchedulesReport report,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Long, ScheduleCalendar> calendars)
        implements Report {
    /** Reports these schedules, given the names of their volumes. */
    public static SnapshotSchedulesReport of(
            MetadataClient metadata, Map<VolumeId, String> names, List<ScheduleRow> rows) {
        ScheduleCalendars calendars = ScheduleCalendars.ofSnapshots(metadata, rows);
        return new SnapshotSchedulesReport(
                SchedulesReport.of(names, rows, Instant.now(), calendars), calendars.bySchedule());
    }

    @Override
    public String text() {
        return report.text(new ScheduleCalendars(calendars));
    }
}
