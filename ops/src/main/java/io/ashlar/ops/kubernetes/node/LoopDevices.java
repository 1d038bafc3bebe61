package io.ashlar.ops.kubernetes.node;

import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates and finds loop devices. It reads sysfs instead of running {@code losetup --list}, which
 * blocks while the backing file of any loop device is unresponsive.
 */
final class LoopDevices {

    private static final Path SYSFS = Path.of("/sys/block");
    private static final Tool LOSETUP = new Tool("losetup", "mount");

    private LoopDevices() {}

    /** Creates a loop device over a file. */
    static Path create(Path file, boolean readOnly) {
        return readOnly
                ? device(LOSETUP.run("--read-only", "--find", "--show", file.toString()))
                : device(LOSETUP.run("--find", "--show", file.toString()));
    }

    /**
     * Returns the read-only loop device over a disk, and creates it if necessary. It uses direct
     * I/O, so that it does not read stale pages of a disk that other nodes write to.
     */
    static Path readOnlyOver(Path disk) {
        String blockBytes = attribute(disk, "queue/logical_block_size").orElse("512");
        return findReadOnlyOver(disk)
                .orElseGet(() ->
                        device(
                                LOSETUP.run(
                                        "--read-only",
                                        "--direct-io=on",
                                        "--sector-size=" + blockBytes,
                                        "--find",
                                        "--show",
                                        disk.toString())));
    }

    private static Path device(String output) {
        return Path.of(output.strip().lines().toList().getLast()); // warnings come first
    }

    /** The read-only loop device over a disk, if there is one. */
    static Optional<Path> findReadOnlyOver(Path disk) {
        return readOnlyDevices().stream().filter(device -> isOver(device, disk)).findFirst();
    }

    /** The backing file of each read-only loop device that is not marked for removal. */
    static Map<Path, String> readOnlyBackingFiles() {
        Map<Path, String> files = new HashMap<>();
        for (Path device : readOnlyDevices()) {
            if (attribute(device, "loop/autoclear").equals(Optional.of("0"))) {
                backingFile(device).ifPresent(file -> files.put(device, file));
            }
        }
        return files;
    }

    private static List<Path> readOnlyDevices() {
        return FileSystems.entries(SYSFS).stream()
                .filter(disk -> disk.getFileName().toString().startsWith("loop"))
                .map(loop -> Path.of("/dev").resolve(loop.getFileName()))
                .filter(device -> attribute(device, "ro").equals(Optional.of("1")))
                .toList();
    }

    /** The path lacks {@code /dev} once the container that created the device has ended. */
    private static boolean isOver(Path device, Path disk) {
        return backingFile(device)
                .filter(file ->
                        file.equals(disk.toString()) || file.equals("/" + disk.getFileName()))
                .isPresent();
    }

    /**
     * The path of a device's backing file; empty if it has none. If the file's mount has been
     * detached, the path is relative to that mount.
     */
    static Optional<String> backingFile(Path device) {
        return attribute(device, "loop/backing_file");
    }

    private static Optional<String> attribute(Path device, String name) {
        try {
            return Optional.of(
                    Files.readString(SYSFS.resolve(device.getFileName()).resolve(name)).strip());
        } catch (IOException e) {
            return Optional.empty(); // the device is not in use
        }
    }

    /** Resizes a device to the size of its backing file. */
    static void grow(Path device) {
        LOSETUP.run("--set-capacity", device.toString());
    }

    /** Removes a device, or marks it for removal if it is open. */
    static void remove(Path device) {
        LOSETUP.run("--detach", device.toString());
    }
}
