package io.ashlar.common.time;

import java.time.Duration;

/**
 * Multiplies and divides durations for code that runs at start-up. It avoids the corresponding
 * methods of {@link Duration}, because they use {@code BigDecimal}, whose first use takes 50 ms.
 */
public final class Durations {
    private Durations() {}

    /** Multiplies a duration by a fraction, rounding down to nanoseconds. */
    public static Duration times(Duration duration, long numerator, long denominator) {
        return Duration.ofNanos(Math.multiplyExact(duration.toNanos(), numerator) / denominator);
    }
}
