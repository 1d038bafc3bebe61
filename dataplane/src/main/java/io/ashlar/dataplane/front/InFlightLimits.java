package io.ashlar.dataplane.front;

import java.time.Duration;

/**
 * The limits on client requests in flight.
 *
 * @param requests the most requests of one connection
 * @param connectionBytes the most payload bytes of one connection
 * @param serverBytes the capacity of the {@link ByteBudget}
 * @param ownBytes each connection's private allowance
 * @param spareBytes the size of the budget's spare share
 * @param stallTime how long a connection may hold bytes without progress while others wait
 */
public record InFlightLimits(
        int requests,
        long connectionBytes,
        long serverBytes,
        long ownBytes,
        long spareBytes,
        Duration stallTime) {}
