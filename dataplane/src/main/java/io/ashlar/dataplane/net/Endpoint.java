package io.ashlar.dataplane.net;

import io.ashlar.dataplane.net.wire.Identity;

/**
 * The state that all links of a process share.
 *
 * @param self this server's identity
 * @param config the timeouts and limits
 * @param metrics the counters
 */
public record Endpoint(Identity self, LinkConfig config, LinkMetrics metrics) {}
