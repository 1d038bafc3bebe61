package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import java.util.Set;

/**
 * The servers and devices whose mirrors the coordinators do without, where enough other copies
 * remain. They do the same for the devices that the tables mark as slow.
 *
 * @param servers the impaired servers
 * @param fullDevices the devices whose file system other files have filled
 */
public record Avoided(Set<ServerId> servers, Set<DeviceId> fullDevices) {

    public static final Avoided NONE = new Avoided(Set.of(), Set.of());

    /** Copies the sets. */
    public Avoided {
        servers = Set.copyOf(servers);
        fullDevices = Set.copyOf(fullDevices);
    }

    /** Whether the mirrors on a device are avoided for any reason. */
    public boolean includes(DeviceRow device) {
        return isSlow(device) || fullDevices.contains(device.id());
    }

    /** Whether a device answers late, by itself or because of its server. */
    public boolean isSlow(DeviceRow device) {
        return device.slow() || servers.contains(device.server());
    }
}
