package io.ashlar.ops.machine;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.VolumeSettings;
import java.util.Optional;

/** The bytes of all online devices, and the space for volumes with the default policy. */
public record ClusterCapacity(long rawBytes, FreeCapacity free, Optional<Long> writableBytes) {

    /** Computes it from a detailed list of servers. */
    public static ClusterCapacity of(Answer.Servers servers) {
        return new ClusterCapacity(
                servers.devices().stream()
                        .filter(device -> device.state() == DeviceState.ONLINE)
                        .mapToLong(DeviceRow::capacityBytes)
                        .sum(),
                FreeCapacity.of(servers, VolumeSettings.DEFAULT_POLICY),
                FreeCapacity.writableBytes(servers, VolumeSettings.DEFAULT_POLICY));
    }
}
