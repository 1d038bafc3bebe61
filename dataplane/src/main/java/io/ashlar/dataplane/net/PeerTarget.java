package io.ashlar.dataplane.net;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;

/**
 * The server to which a {@code PeerConnector} connects.
 *
 * @param server the name of the expected server; the link is closed if another server answers
 * @param address the server's address
 * @param shard the index of the connecting side's shard, from 0; the remote server uses it to
 *     choose a thread for the link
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
