package io.ashlar.ops.daemon;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.server.device.DeviceConfig;
import io.ashlar.dataplane.store.log.DeviceResize;
import io.ashlar.metadata.model.DeviceClass;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Parses a {@code --device} option: {@code PATH} or {@code PATH=SIZE}. */
public final class DeviceOption {

    private DeviceOption() {}

    /**
     * Parses a device. Without a size, it gets the {@link DefaultCapacity}. Either size applies
     * only when the device is first formatted.
     *
     * @throws IllegalArgumentException if the size is invalid
     */
    public static DeviceConfig parse(String text) {
        int equals = text.lastIndexOf('=');
        if (equals < 0) {
            Path path = Path.of(text);
            return new DeviceConfig(path, () -> freeSpace(path, 1), Optional.empty());
        }
        return new DeviceConfig(
                Path.of(text.substring(0, equals)), ByteSize.parse(text.substring(equals + 1)));
    }

    /**
     * Applies {@code --device-class} options. {@code DIR=CLASS} names the class of one device, and
     * {@code CLASS} that of all others.
     *
     * @throws IllegalArgumentException if a class is invalid or given twice, or a directory is not
     *     a device
     */
    public static List<DeviceConfig> withClasses(List<DeviceConfig> devices, List<String> options) {
        Map<Optional<Path>, DeviceClass> classes = new HashMap<>();
        for (String option : options) {
            int equals = option.lastIndexOf('=');
            Optional<Path> path =
                    equals < 0
                            ? Optional.empty()
                            : Optional.of(absolute(Path.of(option.substring(0, equals))));
            if (path.isPresent()
                    && devices.stream().noneMatch(d -> absolute(d.path()).equals(path.get()))) {
                throw new IllegalArgumentException(
                        "--device-class %s: %s is not a device of this server"
                                .formatted(option, path.get()));
            }
            if (classes.put(path, new DeviceClass(option.substring(equals + 1))) != null) {
                throw new IllegalArgumentException(
                        "--device-class is given twice for %s: use DIR=CLASS once for each device"
                                .formatted(path.map(Path::toString).orElse("all devices")));
            }
        }
        Optional<DeviceClass> others = Optional.ofNullable(classes.get(Optional.<Path>empty()));
        return devices.stream()
                .map(d ->
                        new DeviceConfig(
                                d.path(),
                                d.size(),
                                Optional.ofNullable(classes.get(Optional.of(absolute(d.path()))))
                                        .or(() -> others)))
                .toList();
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    /** The default size of each of {@code sharers} new devices on one file system. */
    static ByteSize freeSpace(Path path, int sharers) {
        Path existing = path.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        try {
            FileStore fileSystem = Files.getFileStore(existing);
            long free = fileSystem.getUsableSpace();
            long share =
                    sharers == 1
                            ? DefaultCapacity.of(path, free)
                            : DefaultCapacity.shared(free) / sharers;
            return new ByteSize(Math.min(share, DeviceResize.limit(fileSystem.type())));
        } catch (IOException e) {
            throw StorageException.io("cannot read the free space at " + existing, e);
        }
    }
}
