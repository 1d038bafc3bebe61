package io.ashlar.common.time;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Has periodic timers fall together, on multiples of their period by the wall clock. The first to
 * wake finds the processor's caches cold, and the others do not. No pause gets longer by it, so a
 * clock that is wrong or jumps harms nothing.
 */
public final class Grid {
    /** A timer that woke just before its point is not run a second time for it. */
    private static final int SHORTEST_PART = 16;

    private Grid() {}

    /** From now to the next point: more than zero, and at most the period. */
    public static long pauseNanos(long periodNanos) {
        return pauseNanos(periodNanos, Instant.EPOCH.until(Instant.now(), ChronoUnit.NANOS));
    }

    static long pauseNanos(long periodNanos, long nowNanos) {
        long pause = periodNanos - Math.floorMod(nowNanos, periodNanos);
        return pause < periodNanos / SHORTEST_PART ? periodNanos : pause;
    }
}
