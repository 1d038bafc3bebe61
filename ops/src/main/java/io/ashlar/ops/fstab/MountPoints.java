package io.ashlar.ops.fstab;

import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.report.Warning;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Compares what is mounted with what will be mounted after a reboot.
 *
 * @param current the mount points now
 * @param atBoot those in {@code /etc/fstab}
 */
public record MountPoints(List<Path> current, List<Path> atBoot) {

    private static final Path ROOT = Path.of("/");

    public static MountPoints read() throws IOException {
        return new MountPoints(points(Path.of("/proc/self/mounts")), points(Path.of("/etc/fstab")));
    }

    public static List<Path> points(Path table) throws IOException {
        if (!Files.exists(table)) {
            return List.of();
        }
        try (BufferedReader text = TextFile.open(table)) {
            return new Fstab(text.readAllAsString()).directories();
        }
    }

    public boolean isMounted(Path directory) {
        return closest(current, directory).startsWith(closest(atBoot, directory));
    }

    /** A later mount would hide the data. */
    public void requireMounted(Path directory) {
        if (!isMounted(directory)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "%s is in /etc/fstab, but is not mounted: mount it first"
                            .formatted(closest(atBoot, directory)));
        }
    }

    public Optional<Warning> warning(Path device) {
        Path point = closest(current, device);
        if (point.equals(ROOT)) {
            return Optional.of(
                    new Warning(
                            "device-mount",
                            device.toString(),
                            device + " is on the root file system, and not on a disk of its own"));
        }
        return atBoot.contains(point)
                ? Optional.empty()
                : Optional.of(
                        new Warning(
                                "device-mount",
                                device.toString(),
                                point
                                        + " is not in /etc/fstab: after a reboot, the device is missing until it is mounted"));
    }

    private static Path closest(List<Path> points, Path directory) {
        return points.stream()
                .filter(directory::startsWith)
                .max(Comparator.comparingInt(Path::getNameCount))
                .orElse(ROOT);
    }
}
