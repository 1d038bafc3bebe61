package io.ashlar.common.config;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A duration with a human-readable form, such as {@code 30s}, {@code 15min}, {@code 1h}, {@code 1d}
 * or {@code 1w}.
 *
 * @param seconds the length of the period, at least 1
 */
public record Period(long seconds) {

    private static final Pattern FORM = Pattern.compile("(\\d{1,9})\\s*([a-z]+)");
    private static final Map<String, Long> UNITS =
            Map.of("s", 1L, "min", 60L, "m", 60L, "h", 3600L, "d", 86_400L, "w", 604_800L);

    /** The units used for formatting, largest first. */
    private static final List<String> WRITTEN = List.of("w", "d", "h", "min", "s");

    /** Checks the bound. */
    public Period {
        if (seconds < 1) {
            throw new IllegalArgumentException("a period is at least 1s, not " + seconds + "s");
        }
    }

    /**
     * Parses a period.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static Period parse(String text) {
        return new Period(parseSeconds(text));
    }

    /** Like {@link #parse}, but also accepts a length of 0. */
    public static long parseSeconds(String text) {
        Matcher m = FORM.matcher(text.strip());
        if (!m.matches() || !UNITS.containsKey(m.group(2))) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a period; write for example 15min, 1h, 1d or 1w");
        }
        return Long.parseLong(m.group(1)) * UNITS.getOrDefault(m.group(2), 0L);
    }

    /** Formats the period in the largest unit that divides it, as in {@code 15min}. */
    @Override
    public String toString() {
        for (String unit : WRITTEN) {
            long length = UNITS.getOrDefault(unit, 1L);
            if (seconds % length == 0) {
                return seconds / length + unit;
            }
        }
        throw new IllegalStateException("no unit divides this period");
    }
}
