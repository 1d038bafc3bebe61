package io.ashlar.dataplane.net;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;

/**
 * The destination of a connector.
 *
 * @param server the server that must answer; any other is refused
 * @param address its address
 * @param shard the caller's shard, from 0; the remote server uses it to choose a thread for the
 *     link
 */
public record PeerTarget(ServerId server, HostPort address, int shard) {

    /** The shard number that marks a link as a liveness probe (wire.md, "Probes"). */
    public static final int PROBE = 0xFFFF;

    /** Checks the bound. */
    public PeerTarget {
        if (shard < 0 || shard > 0xFFFF) {
            throw new IllegalArgumentException("no such shard: " + shard);
        }
    }
}
