package io.ashlar.metadata.model;

import io.ashlar.common.config.Period;
import java.time.Duration;
import java.time.LocalTime;

/**
 * The times at which a periodic task is due. Times are in ms since 1970.
 *
 * @param every the period
 * @param atSeconds the time of day of one due time, in seconds after midnight UTC; the others are
 *     whole periods away from it
 */
public record Recurrence(Period every, long atSeconds) {
    /**
     * The time from which periods are counted. It is a Monday, so that weekly due times are at the
     * start of a week.
     */
    private static final long BEGINNING = Duration.ofDays(4).toMillis();

    /** The latest due time that is not after {@code now}. */
    public long latest(long now) {
        long from = BEGINNING + Duration.ofSeconds(atSeconds).toMillis();
        return from + Math.floorDiv(now - from, millis()) * millis();
    }

    /** The first due time after {@code now}. */
    public long next(long now) {
        return latest(now) + millis();
    }

    /** Returns {@code atSeconds} as {@code HH:MM}. */
    public String timeOfDay() {
        return LocalTime.ofSecondOfDay(atSeconds).toString();
    }

    /** The period in ms. */
    public long millis() {
        return Duration.ofSeconds(every.seconds()).toMillis();
    }
}
