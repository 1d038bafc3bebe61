package io.ashlar.stores;

import java.time.Duration;

/**
 * The time limits for retrying an S3 request. A request is normally retried for {@code window}. The
 * shorter {@code shortWindow} applies in three cases:
 *
 * <ul>
 *   <li>The store has never answered.
 *   <li>An earlier request exhausted its retries, and none has succeeded since.
 *   <li>The process is shutting down.
 * </ul>
 *
 * @param window how long a request is normally retried, counted from its first failure
 * @param shortWindow how long a request is retried in the three cases above, and how long each
 *     attempt then waits for a response
 * @param stall the time without progress after which an attempt fails
 * @param firstDelay the delay before the first retry, which doubles with each further retry
 * @param maxDelay the longest delay between two attempts
 * @param warningInterval the shortest time between two warnings
 */
record RetryLimits(
        Duration window,
        Duration shortWindow,
        Duration stall,
        Duration firstDelay,
        Duration maxDelay,
        Duration warningInterval) {

    static final RetryLimits DEFAULT =
            new RetryLimits(
                    Duration.ofMinutes(10),
                    Duration.ofSeconds(15),
                    Duration.ofSeconds(60),
                    Duration.ofMillis(200),
                    Duration.ofSeconds(20),
                    Duration.ofSeconds(30));

    /**
     * Returns the delay after the given number of failures. It lies between 50% and 100% of the
     * exponential backoff.
     *
     * @param jitter a random number from 0 to 1 that selects the delay within that range
     */
    Duration delay(int failures, double jitter) {
        double bound =
                Math.min(
                        (double) maxDelay.toNanos(),
                        firstDelay.toNanos() * Math.pow(2, failures - 1));
        return Duration.ofNanos((long) (bound * (1 + jitter) / 2));
    }
}
