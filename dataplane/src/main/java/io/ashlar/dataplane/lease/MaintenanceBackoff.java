package io.ashlar.dataplane.lease;

import java.time.Duration;

/**
 * When a volume without clients may be taken over again for the sake of its mirrors. As long as
 * that brings nothing, because a mirror's server cannot be reached from here though the metadata
 * group hears it, the pauses double. Times in nanoseconds of any monotonic clock.
 */
final class MaintenanceBackoff {

    private static final long FIRST = Duration.ofSeconds(2).toNanos();
    private static final long LONGEST = Duration.ofMinutes(1).toNanos();

    private long pause;
    private long since;

    /** An epoch has ended; {@code useful} if a mirror got anything under it. */
    void ended(boolean useful, long now) {
        pause = useful ? 0 : Math.clamp(2 * pause, FIRST, LONGEST);
        since = now;
    }

    /** Whether it may be tried now. */
    boolean over(long now) {
        return now - since >= pause;
    }
}
