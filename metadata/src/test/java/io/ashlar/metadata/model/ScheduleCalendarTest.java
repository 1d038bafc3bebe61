package io.ashlar.metadata.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.config.Period;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the due times of schedules in time zones. */
class ScheduleCalendarTest {
    private static final Recurrence NIGHTLY = new Recurrence(Period.parse("1d"), 9000); // 02:30

    private static long millis(String time) {
        return Instant.parse(time).toEpochMilli();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UTC",
                "Europe/Berlin",
                "America/New_York",
                "Australia/Lord_Howe",
                "Antarctica/Troll",
                "Pacific/Kiritimati"
            })
    void runsOnceOnEachDayOfAYearAndIsNeverOverdue(String name) {
        ScheduleCalendar calendar = new ScheduleCalendar(name, "monday");
        ZoneId zone = ZoneId.of(name);
        LocalDate first = LocalDate.of(2024, 1, 1);
        long start = first.atStartOfDay(zone).toInstant().toEpochMilli();
        long last = start;
        List<LocalDate> days = new ArrayList<>();
        for (long now = start; now < start + 366 * NIGHTLY.millis(); now += 1_800_000) {
            assertFalse(
                    new JobRow(
                                    1,
                                    List.of(),
                                    ScheduleSettings.ofBackups(
                                            NIGHTLY,
                                            new BackupTask("/b", "", BackupTask.Keep.ALL),
                                            Optional.empty()),
                                    JobState.created(last))
                            .overdue(now));
            if (calendar.due(NIGHTLY, last, now)) {
                assertEquals(now, calendar.next(NIGHTLY, last));
                days.add(LocalDate.ofInstant(Instant.ofEpochMilli(now), zone));
                last = now;
            }
        }
        assertEquals(first.datesUntil(first.plusYears(1)).toList(), days);
    }

    @ParameterizedTest
    @CsvSource({
        "2024-03-25T00:00:00Z, 2024-03-31T01:30:00Z",
        "2024-03-31T01:30:00Z, 2024-04-07T00:30:00Z",
        "2024-10-21T00:00:00Z, 2024-10-27T00:30:00Z",
        "2024-10-27T00:30:00Z, 2024-11-03T01:30:00Z"
    })
    void aSkippedTimeMovesForwardAndARepeatedOneCountsOnce(String now, String next) {
        ScheduleCalendar sundays = new ScheduleCalendar("Europe/Berlin", "sunday");
        assertEquals(
                millis(next), sundays.next(new Recurrence(Period.parse("1w"), 9000), millis(now)));
    }

    @Test
    void aZoneThatThisProcessLacksCountsAsUtc() {
        long now = millis("2024-07-01T12:00:00Z");
        assertEquals(
                NIGHTLY.next(now), new ScheduleCalendar("Europe/New", "monday").next(NIGHTLY, now));
    }
}
