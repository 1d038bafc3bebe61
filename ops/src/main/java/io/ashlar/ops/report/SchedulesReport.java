package io.ashlar.ops.report;

import io.ashlar.common.id.VolumeId;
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
     * @param at the time of day, in UTC, from which periods are counted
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

        private static Schedule of(Map<VolumeId, String> names, ScheduleRow row, Instant now) {
            return new Schedule(
                    row.id(),
                    row.volumes().stream()
                            .flatMap(id -> Optional.ofNullable(names.get(id)).stream())
                            .toList(),
                    row.every().seconds(),
                    row.every().toString(),
                    LocalTime.ofSecondOfDay(row.atSeconds()).toString(),
                    row.keep(),
                    Instant.ofEpochMilli(row.next(now.toEpochMilli()))
                            .truncatedTo(ChronoUnit.SECONDS)
                            .toString(),
                    row.failure());
        }
    }

    /** Builds the report from the schedule rows and the volumes' names. */
    public static SchedulesReport of(
            Map<VolumeId, String> names, List<ScheduleRow> rows, Instant now) {
        return new SchedulesReport(rows.stream().map(row -> Schedule.of(names, row, now)).toList());
    }

    @Override
    public String text() {
        TextTable table = new TextTable("VOLUMES", "EVERY", "AT (UTC)", "KEEP", "NEXT", "STATE");
        for (Schedule s : schedules) {
            table.row(
                    String.join(",", s.volumes),
                    s.period,
                    s.at,
                    s.keep,
                    s.next,
                    s.failure.isEmpty() ? "well" : "failed: " + s.failure);
        }
        return table.toString();
    }
}
