package io.ashlar.dataplane.net;

import io.ashlar.common.value.Copy;
import java.time.Duration;
import java.util.Optional;

/**
 * The timeouts and limits of the links between servers.
 *
 * @param connectTimeout the timeout of a connection attempt; at least 1 ms
 * @param helloTimeout the timeout of the hello exchange
 * @param minBackoff the initial delay between a failure and the next connection attempt
 * @param maxBackoff the longest delay between a failure and the next connection attempt. The delay
 *     returns to {@code minBackoff} after a link or attempt that lasted longer than {@code
 *     maxBackoff}
 * @param maxOutboundBytes the most bytes that one link may queue for sending; a link that exceeds
 *     this is closed. At least 2 MiB, so that any frame fits
 * @param maxAccepted the most connections that a listener keeps open, in addition to those of
 *     {@link PeerListener#expectServers}; further ones are closed immediately
 * @param silence how long the connecting side may receive nothing before it closes the link; the
 *     accepting side waits twice as long. At least 4 ms
 * @param tls the TLS contexts; empty for plain TCP
 */
public record LinkConfig(
        Duration connectTimeout,
        Duration helloTimeout,
        Duration minBackoff,
        Duration maxBackoff,
        int maxOutboundBytes,
        int maxAccepted,
        Duration silence,
        Optional<LinkTls> tls) {

    /** The defaults, suitable for a local network. */
    public static final LinkConfig DEFAULT =
            new LinkConfig(
                    Duration.ofSeconds(1),
                    Duration.ofSeconds(5),
                    Duration.ofMillis(20),
                    Duration.ofMillis(500),
                    64 << 20,
                    1024,
                    Duration.ofSeconds(1),
                    Optional.empty());

    /** Checks the bounds. */
    public LinkConfig {
        if (connectTimeout.toMillis() < 1
                || minBackoff.toMillis() < 1
                || maxBackoff.compareTo(minBackoff) < 0
                || silence.toMillis() < 4
                || maxOutboundBytes < 2 << 20
                || maxAccepted < 1) {
            throw new IllegalArgumentException("a link limit is out of range");
        }
    }

    /** Returns a copy with other TLS contexts, or without TLS. */
    public LinkConfig withTls(Optional<LinkTls> chosen) {
        return Copy.of(LinkConfig.class, this).with(LinkConfig::tls, chosen).build();
    }
}
