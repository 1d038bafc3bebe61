package io.ashlar.metadata.api;

import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Gatherers;

/** The calendars of some schedules, as a client has read them from the metadata group. */
public record ScheduleCalendars(Map<Long, ScheduleCalendar> bySchedule) {

    /** The maximum number of schedules in one query. */
    private static final int PAGE = 1000;

    public static ScheduleCalendars read(
            MetadataClient metadata, List<? extends Schedule> schedules) {
        Map<Long, ScheduleCalendar> all = new TreeMap<>();
        schedules.stream()
                .filter(row -> ScheduleCalendar.allows(row.recurrence().every()))
                .map(Schedule::id)
                .gather(Gatherers.windowFixed(PAGE))
                .forEach(page ->
                        all.putAll(
                                metadata.ask(new Query.ListCalendars(page), Answer.Calendars.class)
                                        .bySchedule()));
        return new ScheduleCalendars(all);
    }

    /** Returns the settings of a schedule's row, with its calendar. */
    public ScheduleSettings settings(Schedule row) {
        return row.settings().with(Optional.ofNullable(bySchedule.get(row.id())));
    }
}
