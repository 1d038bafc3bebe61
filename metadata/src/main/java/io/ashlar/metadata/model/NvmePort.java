package io.ashlar.metadata.model;

import io.ashlar.common.config.HostPort;

/**
 * Where a server accepts NVMe hosts.
 *
 * @param address the address to which hosts connect
 * @param slot a number that no other server has, from 0 to 510. It selects the server's range of
 *     controller ids, which must differ between the paths of a host
 */
public record NvmePort(HostPort address, int slot) {

    /** The number of slots. */
    public static final int SLOTS = 511;

    /** Checks the bounds. */
    public NvmePort {
        if (slot < 0 || slot >= SLOTS) {
            throw new IllegalArgumentException("invalid NVMe slot: " + slot);
        }
    }
}
