package io.ashlar.ops.kubernetes.node;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the kernel from giving the name and number of a removed NVMe device to another volume,
 * while a workload or a call of this plugin could still open it. Does nothing for other devices.
 *
 * <p>The kernel reuses both only after the device's last close. A call holds the device open
 * itself. A container with a raw block volume has a copy of the device node, and outlives this
 * process. For it, the read-only loop device holds the device open, until no target path has the
 * node of either. All state is in the kernel. Thread-safe.
 */
record DeviceReservations(Disks disks) {

    /** The path lacks {@code /dev} once the container that created the loop device has ended. */
    private static final Pattern REMOVED_DISK =
            Pattern.compile("(?:/dev)?/(nvme\\d+n\\d+) \\(deleted\\)");

    /** Runs an action during which the path of a volume's device cannot name another volume. */
    void during(String volume, Path device, Runnable action) {
        if (!disks.removesDevices()) {
            action.run();
            return;
        }
        try (FileChannel _ = FileChannel.open(device)) {
            if (!isCurrent(volume, device)) {
                throw gone(volume);
            }
            action.run();
        } catch (IOException e) {
            throw FileSystems.failure(device, e);
        }
    }

    /**
     * Bind-mounts the node of a volume's device, or of its loop device. Call it in {@link #during}.
     */
    void bindNode(String volume, Path device, Path node, Path target, boolean readOnly) {
        if (!disks.removesDevices()) {
            FileSystems.bind(node, target, readOnly);
            return;
        }
        LoopDevices.readOnlyOver(device);
        FileSystems.bind(node, target, readOnly);
        // If the device was removed before the mount, its loop device may have been released.
        if (!isCurrent(volume, device)) {
            FileSystems.clear(target);
            throw gone(volume);
        }
    }

    private boolean isCurrent(String volume, Path device) {
        return disks.find(volume).map(Disks.Disk::device).equals(Optional.of(device));
    }

    private static StorageException gone(String volume) {
        return new StorageException(
                ErrorCode.UNAVAILABLE, "the device of volume '" + volume + "' was removed");
    }

    /** Removes the loop devices of all removed devices that no workload has any more. */
    synchronized void releaseUnused() {
        if (disks.removesDevices()) {
            // In this order: a mount that is missing from the table is undone by bindNode.
            Map<Path, String> loops = LoopDevices.readOnlyBackingFiles();
            unused(loops, MountTable.read()).forEach(LoopDevices::remove);
        }
    }

    /** Selects the loop devices to remove, given their backing files. */
    static List<Path> unused(Map<Path, String> loops, MountTable mounts) {
        return loops.entrySet().stream()
                .filter(loop -> {
                    Matcher disk = REMOVED_DISK.matcher(loop.getValue());
                    return disk.matches()
                            && !mounts.hasNode(loop.getKey())
                            && !mounts.hasNode(Path.of(disk.group(1)));
                })
                .map(Map.Entry::getKey)
                .toList();
    }
}
