package io.ashlar.ops.report;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;

/** Formats and parses times. Each names its zone. */
public final class Times {

    /** It uses offsets, because abbreviations such as IST name several zones. */
    private static final DateTimeFormatter LOCAL =
            new DateTimeFormatterBuilder()
                    .appendPattern("yyyy-MM-dd HH:mm:ss 'UTC'")
                    .appendOffset("+HH:MM", "")
                    .toFormatter(Locale.ROOT);

    /** ISO 8601, the name of a backup, or the output of {@link #local}. */
    private static final DateTimeFormatter GIVEN =
            new DateTimeFormatterBuilder()
                    .parseCaseInsensitive()
                    .appendPattern("uuuu-MM-dd['T'][ ][HH:mm[:ss]][HH-mm-ss]")
                    .optionalStart()
                    .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
                    .optionalEnd()
                    .appendPattern("[ ]['UTC'][XXX][XX]")
                    .toFormatter(Locale.ROOT)
                    .withResolverStyle(ResolverStyle.STRICT);

    private Times() {}

    /**
     * Parses a time that names its zone.
     *
     * @throws IllegalArgumentException if it has another form
     */
    public static Instant parse(String text) {
        try {
            return GIVEN.parse(text.strip().replaceFirst("(?i)UTC$", "Z"), Instant::from);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "'%s' is not a time with a zone; write for example 2027-01-04T02:00:00Z or 2027-01-04T03:00+01:00"
                            .formatted(text),
                    e);
        }
    }

    /** Formats a time in this machine's zone, as in {@code 2026-07-01 14:00:00 UTC+02:00}. */
    public static String local(Instant time) {
        return LOCAL.format(time.atZone(ZoneId.systemDefault()));
    }

    /** Formats milliseconds since 1970 in ISO 8601 form, without the fraction of a second. */
    public static String utc(long millis) {
        return Instant.ofEpochSecond(millis / 1000).toString();
    }
}
