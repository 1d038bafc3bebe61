package io.ashlar.dataplane.nvme;

import java.time.Duration;

/**
 * The limits and timeouts of the NVMe target. The limits on requests in flight are those of all
 * front ends.
 *
 * @param connections the most open connections; a controller has two or more
 * @param handshakes the most connections that have not completed Connect and authentication; a new
 *     one evicts the oldest. Discovery controllers have a separate limit of the same size
 * @param handshakeTime the time for Connect and authentication, which includes a takeover. A check
 *     of the size has as long
 * @param challengeTime the time within which a host must answer a challenge, finish a shutdown, or
 *     fetch the failure of a re-authentication
 * @param noRouteTime how long a path may lack a route before it is reported as inaccessible
 * @param attachPause the pause between two attempts to attach an inaccessible path again
 * @param discoveryPoll how often a discovery controller checks its log for changes
 */
record NvmeLimits(
        int connections,
        int handshakes,
        Duration handshakeTime,
        Duration challengeTime,
        Duration noRouteTime,
        Duration attachPause,
        Duration discoveryPoll) {

    /** The most unsent bytes of long log pages, on all connections together. */
    static final int LONG_REPLY_BYTES = 32 << 20;

    static final NvmeLimits STANDARD =
            new NvmeLimits(
                    10_240,
                    2048,
                    Duration.ofSeconds(20),
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(3),
                    Duration.ofMillis(100),
                    Duration.ofSeconds(2));

    /**
     * Returns how many connections may be further I/O queues. Linux connects all that it is
     * granted, and they must not keep other controllers from connecting.
     */
    int extraQueues() {
        return connections / 5;
    }
}
