package io.ashlar.dataplane.server.device;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.model.DeviceClass;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A device that the server is configured with.
 *
 * @param size the capacity. It is read only when the device is formatted
 * @param deviceClass empty to detect the class from the type of the disk
 */
public record DeviceConfig(Path path, Supplier<ByteSize> size, Optional<DeviceClass> deviceClass) {}
