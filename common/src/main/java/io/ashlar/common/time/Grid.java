package io.ashlar.common.time;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Aligns periodic timers to multiples of their period on the wall clock, so that they wake the CPU
 * together. A timer never waits longer than its period, so a wrong or jumping clock is harmless.
 *
 * @deprecated Ashlar no longer aligns its timers. This class remains for programs that were
 *     compiled against it.
 */
@Deprecated
public final class Grid {
    /** A timer that fires less than 1/16 of a period early does not fire again for that tick. */
    private static final int SHORTEST_PART = 16;

    private Grid() {}

    /** Returns the time until the next tick: more than zero, and at most the period. */
    public static long pauseNanos(long periodNanos) {
        return pauseNanos(periodNanos, Instant.EPOCH.until(Instant.now(), ChronoUnit.NANOS));
    }

    static long pauseNanos(long periodNanos, long nowNanos) {
        long pause = periodNanos - Math.floorMod(nowNanos, periodNanos);
        return pause < periodNanos / SHORTEST_PART ? periodNanos : pause;
    }
}
