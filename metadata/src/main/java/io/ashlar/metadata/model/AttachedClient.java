package io.ashlar.metadata.model;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;

/**
 * A client that has a volume attached through a server, with any number of connections.
 *
 * @param protocol {@code nbd} or {@code nvme}
 * @param client an NBD client's address, or {@code local} on the unix socket; an NVMe host's NQN
 */
public record AttachedClient(VolumeId volume, ServerId server, String protocol, String client) {

    /** The most clients that a server reports. */
    public static final int MAX_PER_SERVER = 8192;
}
