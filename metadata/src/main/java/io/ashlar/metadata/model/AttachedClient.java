package io.ashlar.metadata.model;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;

/**
 * A client that has a volume attached through a server, with any number of connections.
 *
 * @param protocol {@code nbd} or {@code nvme}
 * @param client an NBD client's address, or {@code local} on the unix socket; an NVMe host's NQN
 * @param readOnly whether it is an NBD client that may not write
 */
public record AttachedClient(
        VolumeId volume, ServerId server, String protocol, String client, boolean readOnly) {

    /** The most clients that a server reports. */
    public static final int MAX_PER_SERVER = 8192;

    /** Whether it runs on its server's machine, and so has no address that others would see. */
    public boolean isLocal() {
        return client.equals("local")
                || client.equals("127.0.0.1")
                || client.equals("0:0:0:0:0:0:0:1");
    }

    /** Says that it keeps others from a volume. */
    public String obstacle(String volume) {
        return "volume '%s' is in use by an NBD client at %s, through server '%s': disconnect it first"
                .formatted(volume, client, server);
    }
}
