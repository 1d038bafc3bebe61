package io.ashlar.metadata.api;

import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** The calendars of some schedules, as a client has read them from the metadata group. */
public record ScheduleCalendars(Map<Long, ScheduleCalendar> bySchedule) {
    public static final ScheduleCalendars NONE = new ScheduleCalendars(Map.of());

    /** The maximum number of schedules in one query. */
    private static final int PAGE = 1000;

    public static ScheduleCalendars ofJobs(MetadataClient metadata, List<JobRow> jobs) {
        return read(
                metadata,
                jobs.stream()
                        .filter(job -> ScheduleCalendar.allows(job.recurrence().every()))
                        .map(JobRow::id));
    }

    public static ScheduleCalendars ofSnapshots(MetadataClient metadata, List<ScheduleRow> rows) {
        return read(
                metadata,
                rows.stream()
                        .filter(row -> ScheduleCalendar.allows(row.every()))
                        .map(ScheduleRow::id));
    }

    /** An earlier metadata leader has no calendars. */
    private static ScheduleCalendars read(MetadataClient metadata, Stream<Long> ids) {
        Map<Long, ScheduleCalendar> all = new TreeMap<>();
        for (List<Long> page : ids.gather(Gatherers.windowFixed(PAGE)).toList()) {
            Rejections.ifSupported(() ->
                            Rejections.expect(
                                    metadata.ask(new Query.ListCalendars(page)),
                                    Answer.Calendars.class))
                    .ifPresent(answer -> all.putAll(answer.bySchedule()));
        }
        return new ScheduleCalendars(all);
    }

    public Optional<ScheduleCalendar> find(long schedule) {
        return Optional.ofNullable(bySchedule.get(schedule));
    }

    /** Returns a schedule's calendar, or the default. */
    public ScheduleCalendar of(long schedule) {
        return find(schedule).orElse(ScheduleCalendar.DEFAULT);
    }
}
