package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.api.ScheduleCalendars;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.VolumeRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A report that shows backup schedules, and the restore drills of those that have any.
 *
 * @param report its fields are fields of this report's JSON
 * @param calendars the time zones and weekdays that are not the default, by schedule id
 */
public record DrillsReport<R extends Report>(
        @JsonUnwrapped R report,
        List<DrillReport> drills,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<Long, ScheduleCalendar> calendars)
        implements Report {

    /** The most schedules in one query. */
    private static final int PAGE = 1000;

    /** Reports the schedules in the leader's answer, given the names of their volumes. */
    public static DrillsReport<ScheduledBackupsReport> ofSchedules(
            MetadataClient metadata, Map<VolumeId, String> names, Answer.Jobs answer) {
        ScheduleCalendars calendars = ScheduleCalendars.ofJobs(metadata, answer.jobs());
        return new DrillsReport<>(
                ScheduledBackupsReport.of(names, answer, calendars),
                read(metadata, names, answer),
                calendars.bySchedule());
    }

    /** Adds the drills of a volume's schedules to a report. They name only that volume. */
    public static Report ofVolume(MetadataClient metadata, VolumeRow volume, Report report) {
        return new DrillsReport<>(
                report,
                ask(metadata, new Query.ListJobs(List.of(volume.id())), Answer.Jobs.class)
                        .map(jobs -> read(metadata, Map.of(volume.id(), volume.name()), jobs))
                        .orElse(List.of()),
                Map.of());
    }

    private static List<DrillReport> read(
            MetadataClient metadata, Map<VolumeId, String> names, Answer.Jobs answer) {
        List<Long> ids = answer.jobs().stream().map(JobRow::id).toList();
        Map<Long, DrillRow> rows = new HashMap<>();
        for (int from = 0; from < ids.size(); from += PAGE) {
            ask(
                            metadata,
                            new Query.ListDrills(
                                    ids.subList(from, Math.min(ids.size(), from + PAGE))),
                            Answer.Drills.class)
                    .ifPresent(page -> page.drills().forEach(row -> rows.put(row.job(), row)));
        }
        return answer.jobs().stream()
                .flatMap(job ->
                        Stream.ofNullable(rows.get(job.id()))
                                .map(row ->
                                        DrillReport.of(
                                                row,
                                                job.volumes().stream()
                                                        .flatMap(id ->
                                                                Stream.ofNullable(names.get(id)))
                                                        .toList(),
                                                job.task().store(),
                                                LastBackup.now(answer))))
                .toList();
    }

    /** Returns empty if the leader runs a release that does not know the query. */
    private static <A extends Answer> Optional<A> ask(
            MetadataClient metadata, Query query, Class<A> expected) {
        return Rejections.ifSupported(() -> metadata.ask(query, expected));
    }

    @Override
    public String text() {
        String head =
                report instanceof ScheduledBackupsReport schedules
                        ? schedules.text(new ScheduleCalendars(calendars))
                        : report.text();
        if (drills.isEmpty()) {
            return head;
        }
        TextTable table = new TextTable("RESTORE DRILLS", "STORE", "EVERY", "LAST GOOD", "STATE");
        for (DrillReport drill : drills) {
            table.row(
                    String.join(",", drill.volumes()),
                    drill.store(),
                    drill.period().orElse("-"),
                    drill.lastGoodText(),
                    drill.stateText());
        }
        return head + "\n\n" + table;
    }
}
