package io.ashlar.dataplane.front;

import java.time.Duration;

/**
 * The limits on client requests in flight.
 *
 * @param requests the most requests in flight on one connection; further ones wait in the socket
 * @param connectionBytes the most payload bytes in flight on one connection; at least the size of
 *     the longest request
 * @param serverBytes the most payload bytes in flight on all connections together. Writes that wait
 *     for copies may hold twice as many in addition
 * @param ownBytes the payload bytes that each connection may always hold; they do not count towards
 *     {@code serverBytes}
 * @param spareBytes the size of a reserve in addition to {@code serverBytes}. A connection that
 *     holds no more than {@code ownBytes} may use it for one request at a time, and so makes
 *     progress even while stalled clients use up {@code serverBytes}
 * @param stallTime the time within which a client that holds payload bytes must transfer 1 MiB or
 *     finish its transfer; otherwise it is dropped if other clients are waiting for bytes
 */
public record InFlightLimits(
        int requests,
        long connectionBytes,
        long serverBytes,
        long ownBytes,
        long spareBytes,
        Duration stallTime) {

    /** Checks the bounds. */
    public InFlightLimits {
        if (requests < 1
                || serverBytes < connectionBytes
                || ownBytes < 0
                || spareBytes < 0
                || !stallTime.isPositive()) {
            throw new IllegalArgumentException("a limit on requests in flight is out of range");
        }
    }
}
