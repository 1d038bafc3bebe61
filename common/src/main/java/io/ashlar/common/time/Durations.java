package io.ashlar.common.time;

import java.time.Duration;

/**
 * Arithmetic for a daemon's start. {@link Duration} multiplies and divides by {@code BigDecimal},
 * whose first use takes 50 ms.
 */
public final class Durations {
    private Durations() {}

    /** So many parts of a duration, rounded down to nanoseconds. */
    public static Duration times(Duration duration, long numerator, long denominator) {
        return Duration.ofNanos(Math.multiplyExact(duration.toNanos(), numerator) / denominator);
    }
}
