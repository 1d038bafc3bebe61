package io.ashlar.stores;

import java.time.Duration;

/**
 * How long a request is retried.
 *
 * @param window for a store that has answered before, from the request's first failure
 * @param shortWindow for a store that has never answered, or that was given up on and has not
 *     recovered, and while the process shuts down; also the time that such a store has for a
 *     response
 * @param stall an attempt without progress for this long has failed
 * @param firstDelay the backoff doubles from here
 * @param maxDelay to here
 * @param warningInterval the least time between two warnings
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
     * The backoff after so many failures: from half of its bound to all of it.
     *
     * @param jitter from 0 to 1
     */
    Duration delay(int failures, double jitter) {
        double bound =
                Math.min(
                        (double) maxDelay.toNanos(),
                        firstDelay.toNanos() * Math.pow(2, failures - 1));
        return Duration.ofNanos((long) (bound * (1 + jitter) / 2));
    }
}
