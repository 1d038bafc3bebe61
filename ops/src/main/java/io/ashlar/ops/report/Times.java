package io.ashlar.ops.report;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;

/** Formats times. Each names its zone. */
public final class Times {

    /** It uses offsets, because abbreviations such as IST name several zones. */
    private static final DateTimeFormatter LOCAL =
            new DateTimeFormatterBuilder()
                    .appendPattern("yyyy-MM-dd HH:mm:ss 'UTC'")
                    .appendOffset("+HH:MM", "")
                    .toFormatter(Locale.ROOT);

    private Times() {}

    /** Formats a time in this machine's zone, as in {@code 2026-07-01 14:00:00 UTC+02:00}. */
    public static String local(Instant time) {
        return LOCAL.format(time.atZone(ZoneId.systemDefault()));
    }

    /** Formats milliseconds since 1970 in ISO 8601 form, without the fraction of a second. */
    public static String utc(long millis) {
        return Instant.ofEpochSecond(millis / 1000).toString();
    }
}
