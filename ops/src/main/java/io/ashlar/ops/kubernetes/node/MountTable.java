package io.ashlar.ops.kubernetes.node;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.fstab.Fstab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The mount table of this process, parsed from mountinfo (see proc(5)). */
record MountTable(List<Mounted> rows) {

    /**
     * One mount.
     *
     * @param root the mounted directory within the file system; for a bind-mounted device node, its
     *     name
     * @param source the device that holds the file system
     */
    record Mounted(Path at, String root, boolean readOnly, String fsType, String source) {

        /** Whether this mounts the device's file system or its device node. */
        boolean isOf(Path device) {
            return source.equals(device.toString()) || isNode(device);
        }

        /** Whether this is a bind mount of the device node. */
        boolean isNode(Path device) {
            return fsType.endsWith("tmpfs") && root.equals("/" + device.getFileName());
        }
    }

    private static final Path TABLE = Path.of("/proc/self/mountinfo");

    /** Copies the list. */
    MountTable {
        rows = List.copyOf(rows);
    }

    static MountTable read() {
        try {
            return parse(Files.readAllLines(TABLE));
        } catch (IOException e) {
            throw new StorageException(ErrorCode.IO, "cannot read " + TABLE, e);
        }
    }

    static MountTable parse(List<String> lines) {
        return new MountTable(lines.stream().map(MountTable::row).toList());
    }

    /**
     * Parses a line such as {@code 36 35 98:0 /root /at rw,noatime master:1 - ext3 /dev/root rw}.
     */
    private static Mounted row(String line) {
        String[] fields = line.split(" ", -1);
        int dash = Arrays.asList(fields).indexOf("-");
        return new Mounted(
                Path.of(Fstab.unescape(fields[4])),
                Fstab.unescape(fields[3]),
                Arrays.asList(fields[5].split(",", -1)).contains("ro"),
                fields[dash + 1],
                Fstab.unescape(fields[dash + 2]));
    }

    /** The topmost mount at a path. */
    Optional<Mounted> at(Path path) {
        return rows.stream().filter(row -> row.at().equals(path)).reduce((_, later) -> later);
    }

    /** Whether the topmost mount at a path is one of this device. */
    boolean has(Path device, Path path) {
        return at(path).filter(mount -> mount.isOf(device)).isPresent();
    }

    /** Whether a device's node is bind-mounted, even if the device has been removed since. */
    boolean hasNode(Path device) {
        String removed = "/" + device.getFileName() + "//deleted";
        return rows.stream().anyMatch(row -> row.isNode(device) || row.root().equals(removed));
    }

    /** The mount points of a device's file system. */
    List<Path> fileSystemsOf(Path device) {
        return rows.stream()
                .filter(row -> row.isOf(device) && !row.isNode(device))
                .map(Mounted::at)
                .toList();
    }

    /** All mount points of a device's file system or device node. */
    List<Path> mountPointsOf(Path device) {
        return rows.stream().filter(row -> row.isOf(device)).map(Mounted::at).toList();
    }
}
