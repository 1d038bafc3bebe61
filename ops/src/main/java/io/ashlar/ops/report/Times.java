package io.ashlar.ops.report;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;

/** Formats local times. All other printed times are in ISO 8601 form, and end in Z. */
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
}
