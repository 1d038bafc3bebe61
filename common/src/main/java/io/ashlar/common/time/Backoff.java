package io.ashlar.common.time;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.DoubleSupplier;

/**
 * Exponential backoff with jitter, for one retry loop. The ceiling of the delay doubles with each
 * failure, up to a limit. Each delay is random, between half the ceiling and the ceiling, so that
 * callers that failed together do not retry together. Not thread-safe.
 *
 * <p>A loop that sleeps calls {@link #next}. A loop that polls calls {@link #failed} and {@link
 * #ready}, with nanoseconds of a monotonic clock.
 */
public final class Backoff {

    private final long firstNanos;
    private final long limitNanos;
    private final DoubleSupplier random;

    private long ceilingNanos;
    private long delayNanos;
    private long failedAt;

    /**
     * Creates a backoff with no recorded failure.
     *
     * @param first the upper bound of the first delay
     * @param limit the upper bound of all delays, at which the doubling stops
     */
    public Backoff(Duration first, Duration limit) {
        this(first, limit, () -> ThreadLocalRandom.current().nextDouble());
    }

    /**
     * Creates a backoff with a given source of jitter, for tests and simulations.
     *
     * @param random a source of numbers from 0 to 1, where 0 selects half of the ceiling and 1 the
     *     full ceiling
     */
    public Backoff(Duration first, Duration limit, DoubleSupplier random) {
        if (!first.isPositive() || limit.compareTo(first) < 0) {
            throw new IllegalArgumentException("no backoff from " + first + " to " + limit);
        }
        this.firstNanos = first.toNanos();
        this.limitNanos = limit.toNanos();
        this.random = random;
    }

    /** Counts a failure, and returns the delay before the next attempt. */
    public Duration next() {
        ceilingNanos = Math.clamp(2 * ceilingNanos, firstNanos, limitNanos);
        return jitter(ceilingNanos, random.getAsDouble());
    }

    /**
     * Returns a random delay between half the ceiling and the ceiling, for loops with their own
     * schedule.
     */
    public static Duration jitter(Duration ceiling) {
        return jitter(ceiling.toNanos(), ThreadLocalRandom.current().nextDouble());
    }

    private static Duration jitter(long ceilingNanos, double random) {
        return Duration.ofNanos((long) (ceilingNanos * (1 + random) / 2));
    }

    /** Counts a failure at this time. */
    public void failed(long now) {
        failedAt = now;
        delayNanos = next().toNanos();
    }

    /** Whether the delay after the last {@link #failed} attempt has passed. */
    public boolean ready(long now) {
        return delayNanos == 0 || now - failedAt >= delayNanos;
    }

    /** Forgets all failures. */
    public void reset() {
        ceilingNanos = 0;
        delayNanos = 0;
    }
}
