package io.ashlar.dataplane.lease;

import java.time.Duration;

/**
 * Spaces out maintenance takeovers. In such a takeover, this server becomes the coordinator of a
 * volume that has no clients, only to resync or repair the volume's mirrors. The delay doubles
 * after each takeover that makes no progress, for example because a mirror's server is alive but
 * unreachable from this server. Times are nanoseconds of a monotonic clock.
 */
final class MaintenanceBackoff {

    private static final long FIRST = Duration.ofSeconds(2).toNanos();
    private static final long LONGEST = Duration.ofMinutes(1).toNanos();

    private long pause;
    private long since;

    /** Records the end of an epoch. {@code useful} says whether it made progress. */
    void ended(boolean useful, long now) {
        pause = useful ? 0 : Math.clamp(2 * pause, FIRST, LONGEST);
        since = now;
    }

    /** Whether the backoff has ended. */
    boolean over(long now) {
        return now - since >= pause;
    }
}
