package io.ashlar.common.time;

import io.ashlar.common.config.Period;
import java.time.Duration;

/**
 * Parses and multiplies durations for code that runs at start-up. It avoids the corresponding
 * methods of {@link Duration}, because they use {@code BigDecimal}, whose first use takes 50 ms.
 */
public final class Durations {
    private Durations() {}

    /**
     * Parses a whole number of seconds, or a {@link Period} that may also be 0. The caller checks
     * the range.
     *
     * @throws IllegalArgumentException if the text is malformed
     */
    public static Duration parse(String text) {
        try {
            return Duration.ofSeconds(
                    text.matches("[-+]?\\d+") ? Long.parseLong(text) : Period.parseSeconds(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a duration; write for example 30s, 5min, 1h, 1d or 1w",
                    e);
        }
    }

    /** Multiplies a duration by a fraction, rounding down to nanoseconds. */
    public static Duration times(Duration duration, long numerator, long denominator) {
        return Duration.ofNanos(Math.multiplyExact(duration.toNanos(), numerator) / denominator);
    }
}
