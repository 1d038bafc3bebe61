package io.ashlar.dataplane.server.device;

import io.ashlar.common.file.FileTree;
import io.ashlar.metadata.model.DeviceClass;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects the default class of a device from Linux's sysfs: "nvme", or "ssd" or "hdd" for a SATA or
 * SAS disk. Virtual disks such as virtio get no class, because their rotational flag says nothing
 * about the storage behind them.
 */
final class DiskType {

    private static final Logger LOG = LoggerFactory.getLogger(DiskType.class);
    private static final Path BLOCK_DEVICES = Path.of("/sys/class/block");

    private DiskType() {}

    /** Returns the class of the disk that holds a directory, if it can be determined. */
    static Optional<DeviceClass> of(Path directory) {
        try {
            Path named = Path.of(Files.getFileStore(directory).name());
            if (!named.startsWith("/dev")) {
                return Optional.empty();
            }
            Path node = Files.exists(named) ? named.toRealPath() : named; // absent in a container
            return ofBlockDevice(BLOCK_DEVICES.resolve(String.valueOf(node.getFileName())));
        } catch (IOException | UncheckedIOException | InvalidPathException e) {
            LOG.debug("cannot determine the type of the disk that holds {}", directory, e);
            return Optional.empty();
        }
    }

    /**
     * Classifies a sysfs entry. A RAID or LVM device has a class if all its disks have the same.
     */
    static Optional<DeviceClass> ofBlockDevice(Path entry) throws IOException {
        Path real = entry.toRealPath();
        Path disk = Files.exists(real.resolve("partition")) ? real.resolve("..").normalize() : real;
        String name = String.valueOf(disk.getFileName());
        if (name.startsWith("nvme")) {
            return Optional.of(new DeviceClass("nvme"));
        }
        if (name.startsWith("sd")) {
            boolean rotates =
                    Files.readString(disk.resolve("queue/rotational")).strip().equals("1");
            return Optional.of(new DeviceClass(rotates ? "hdd" : "ssd"));
        }
        Set<Optional<DeviceClass>> members = new HashSet<>();
        if (Files.isDirectory(disk.resolve("slaves"))) {
            for (Path member : FileTree.list(disk.resolve("slaves"))) {
                members.add(ofBlockDevice(member));
            }
        }
        return members.size() == 1 ? members.iterator().next() : Optional.empty();
    }
}
