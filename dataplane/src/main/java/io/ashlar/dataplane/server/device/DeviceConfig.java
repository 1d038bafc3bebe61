package io.ashlar.dataplane.server.device;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.model.DeviceClass;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A device that the server is configured with.
 *
 * @param path the device's directory
 * @param size the supplier of the device's capacity. It is called only when the device is
 *     formatted, because the disk may not be mounted before then. Afterwards the device stores its
 *     own capacity
 * @param deviceClass empty to detect the class from the type of the disk
 */
public record DeviceConfig(Path path, Supplier<ByteSize> size, Optional<DeviceClass> deviceClass) {

    /** Configures a device with a fixed capacity, whose class is detected. */
    public DeviceConfig(Path path, ByteSize capacity) {
        this(path, () -> capacity, Optional.empty());
    }
}
