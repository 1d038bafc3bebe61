package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An export that a server has opened for this process.
 *
 * @param volumeId empty if the server sent none
 */
public record ServedExport(HostPort server, String name, Optional<Long> volumeId) {

    /**
     * Returns whether a device is attached to this volume, and not to an earlier one of its name.
     */
    public boolean isAttachedTo(NbdDevice device) {
        return Stream.of(false, true)
                .map(owner -> Optional.of(DeviceSettings.identity(name, volumeId, owner)))
                .anyMatch(device.identity()::equals);
    }
}
