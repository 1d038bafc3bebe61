package io.ashlar.metadata.model;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * The time zone and the weekday of a schedule. Peers may have different time zone databases, so
 * applying an event never uses the zone's rules: the leader computes due times, and writes them to
 * the log.
 *
 * @param timeZone a name such as {@code Europe/Berlin}
 * @param weekday the day from which periods are counted, such as {@code sunday}
 */
public record ScheduleCalendar(String timeZone, String weekday) {
    /** What a schedule without a calendar uses. */
    public static final ScheduleCalendar DEFAULT = new ScheduleCalendar("UTC", "monday");

    /** It exceeds every daylight saving shift, so that no two due times coincide. */
    private static final Period MIN_PERIOD = Period.parse("3h");

    private static final Period WEEK = Period.parse("1w");
    private static final List<String> WEEKDAYS =
            List.of("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday");
    private static final Set<String> ZONES = ZoneId.getAvailableZoneIds();

    /**
     * Parses a zone and a weekday in any letter case; empty if they are the default.
     *
     * @throws StorageException {@code INVALID} if one is unknown, or does not fit the period
     */
    public static Optional<ScheduleCalendar> parse(
            Period every, Optional<String> timeZone, Optional<String> weekday) {
        String zone = timeZone.map(ScheduleCalendar::parseZone).orElse(DEFAULT.timeZone);
        Optional<String> day = weekday.map(ScheduleCalendar::parseWeekday);
        Optional<ScheduleCalendar> calendar =
                Optional.of(new ScheduleCalendar(zone, day.orElse(DEFAULT.weekday)))
                        .filter(parsed -> !parsed.equals(DEFAULT));
        // An explicit Monday needs whole weeks too, although it is the default.
        day.filter(WEEKDAYS::contains)
                .flatMap(_ -> weekdayProblem(every))
                .or(() -> calendar.flatMap(parsed -> parsed.problem(every)))
                .ifPresent(problem -> {
                    throw StorageException.invalid(problem);
                });
        return calendar;
    }

    private static String parseZone(String text) {
        return ZONES.stream().filter(text::equalsIgnoreCase).findAny().orElse(text);
    }

    private static String parseWeekday(String text) {
        return WEEKDAYS.stream()
                .filter(day -> text.length() >= 3 && day.startsWith(text.toLowerCase(Locale.ROOT)))
                .findAny()
                .orElse(text);
    }

    /** Whether a schedule with this period can have a calendar. */
    public static boolean allows(Period every) {
        return every.seconds() >= MIN_PERIOD.seconds();
    }

    /** Returns why a schedule with this period cannot have this calendar. */
    public Optional<String> problem(Period every) {
        if (!ZONES.contains(timeZone)) {
            return Optional.of(
                    "'" + timeZone + "' is not a known time zone; write for example Europe/Berlin");
        }
        if (!WEEKDAYS.contains(weekday)) {
            return Optional.of("'" + weekday + "' is not a weekday; write for example sunday");
        }
        if (!allows(every)) {
            return Optional.of("a time zone needs a period of at least " + MIN_PERIOD);
        }
        return weekday.equals(DEFAULT.weekday) ? Optional.empty() : weekdayProblem(every);
    }

    private static Optional<String> weekdayProblem(Period every) {
        return isWeekly(every)
                ? Optional.empty()
                : Optional.of("a weekday needs a period of whole weeks, such as 1w");
    }

    private static boolean isWeekly(Period every) {
        return every.seconds() % WEEK.seconds() == 0;
    }

    /** Returns the weekday, if all runs with this period are on it. */
    public Optional<String> weekdayOf(Period every) {
        return Optional.of(weekday).filter(_ -> isWeekly(every));
    }

    /** Describes the time of a schedule, as in {@code sunday 02:30 Europe/Berlin}. */
    public String describe(Period every, String at) {
        return weekdayOf(every).map(day -> day + " ").orElse("") + at + " " + timeZone;
    }

    /** The latest due time that is not after {@code now}. Times are in ms since 1970. */
    public long latest(Recurrence times, long now) {
        return toUtc(latestLocal(times, now));
    }

    /** The first due time after {@code now}. */
    public long next(Recurrence times, long now) {
        return toUtc(latestLocal(times, now) + times.millis());
    }

    /**
     * Whether a due time has passed since {@code last}. A {@code last} that is more than one period
     * in the future came from a wrong clock, and is ignored.
     */
    public boolean due(Recurrence times, long last, long now) {
        return latest(times, now) > last || last > next(times, now);
    }

    /** Periods are counted on the zone's wall clock. */
    private long latestLocal(Recurrence times, long now) {
        long shift = Duration.ofDays(WEEKDAYS.indexOf(weekday)).toMillis();
        long local = times.latest(now - shift) + shift;
        while (toUtc(local) > now) {
            local -= times.millis();
        }
        while (toUtc(local + times.millis()) <= now) {
            local += times.millis();
        }
        return local;
    }

    /**
     * A wall clock time that occurs twice means its first occurrence, and one that is skipped moves
     * forward by the length of the gap. A process whose database lacks the zone uses UTC, so that
     * the schedule still runs.
     */
    private long toUtc(long local) {
        ZoneId zone = ZONES.contains(timeZone) ? ZoneId.of(timeZone) : ZoneOffset.UTC;
        return LocalDateTime.ofEpochSecond(local / 1000, 0, ZoneOffset.UTC)
                        .atZone(zone)
                        .toEpochSecond()
                * 1000;
    }
}
