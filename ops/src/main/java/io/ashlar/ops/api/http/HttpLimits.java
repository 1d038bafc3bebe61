package io.ashlar.ops.api.http;

import java.time.Duration;

/**
 * The limits of the HTTP listener. They bound its memory to about {@code connections} times the sum
 * of the two sizes.
 *
 * @param headerBytes the limit for the request line, and for all headers together
 * @param requestTime the time in which a request must arrive completely, from its first byte or
 *     from the start of the connection
 * @param idleTime the time that a connection stays open between requests
 * @param writeTime the time in which a client must accept a response
 */
public record HttpLimits(
        int connections,
        int headerBytes,
        int bodyBytes,
        Duration requestTime,
        Duration idleTime,
        Duration writeTime) {

    public static final HttpLimits DEFAULT =
            new HttpLimits(
                    512,
                    16 << 10,
                    64 << 10,
                    Duration.ofSeconds(10),
                    Duration.ofSeconds(60),
                    Duration.ofSeconds(30));
}
