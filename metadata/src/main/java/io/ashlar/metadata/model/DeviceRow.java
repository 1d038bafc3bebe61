package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;

/**
 * A row of the devices table.
 *
 * @param id the key
 * @param server the server that has the device
 * @param path the device's directory on that server, for display
 * @param capacityBytes its total capacity
 * @param state whether it is online or failed
 * @param generation the generation with which its server last registered it
 */
public record DeviceRow(
        DeviceId id,
        ServerId server,
        String path,
        long capacityBytes,
        DeviceState state,
        DeviceGeneration generation) {
    /** Creates a row without a generation. */
    public DeviceRow(
            DeviceId id, ServerId server, String path, long capacityBytes, DeviceState state) {
        this(id, server, path, capacityBytes, state, DeviceGeneration.NONE);
    }

    /** Returns a copy with this state. */
    public DeviceRow withState(DeviceState next) {
        return new DeviceRow(id, server, path, capacityBytes, next, generation);
    }
}
