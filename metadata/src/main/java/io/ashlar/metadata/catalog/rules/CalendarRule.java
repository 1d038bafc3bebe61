package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads and writes the calendars of snapshot schedules and backup schedules. */
public final class CalendarRule {
    private CalendarRule() {}

    public static Optional<ScheduleCalendar> find(TablesView tables, long schedule) {
        return tables.table(Schema.CALENDARS).get(schedule);
    }

    /** Returns a schedule's calendar, or the default. */
    public static ScheduleCalendar of(TablesView tables, long schedule) {
        return find(tables, schedule).orElse(ScheduleCalendar.DEFAULT);
    }

    /** Sets a schedule's calendar, or removes it. */
    public static void set(Tables tables, long schedule, Optional<ScheduleCalendar> calendar) {
        if (calendar.isPresent()) {
            tables.table(Schema.CALENDARS).put(schedule, calendar.get());
        } else if (find(tables, schedule).isPresent()) {
            tables.table(Schema.CALENDARS).remove(schedule);
        }
    }

    public static Answer answer(TablesView tables, Query.ListCalendars q) {
        Map<Long, ScheduleCalendar> found = new TreeMap<>();
        q.schedules().forEach(id -> find(tables, id).ifPresent(row -> found.put(id, row)));
        return new Answer.Calendars(found);
    }
}
