package io.ashlar.ops.csi;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes, mounts and grows file systems, by the programs of their authors. */
final class FileSystems {

    private static final String XFS = "xfs";
    private static final int NOTHING_FOUND = 2;
    private static final int ERRORS_LEFT = 4;

    private static final Tool MOUNT = new Tool("mount", "mount");
    private static final Tool UNMOUNT = new Tool("umount", "mount");
    private static final Tool E2FSCK = new Tool("e2fsck", "e2fsprogs");
    private static final Tool SYNC = new Tool("sync", "coreutils");
    private static final Tool BLKID = new Tool("blkid", "util-linux");

    private FileSystems() {}

    /** Makes a file system on a device that has nothing yet, or repairs the one that it has. */
    static void prepare(Path device, String type) {
        String has = on(device);
        if (has.isEmpty()) {
            make(device, type);
        } else if (!has.equals(type)) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "the volume contains '%s', not %s; refusing to format it".formatted(has, type));
        } else if (!type.equals(XFS)) { // xfs repairs itself while it is mounted
            repair(device);
        }
    }

    private static void make(Path device, String type) {
        if (!Blank.is(device)) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "the volume contains data but no known file system; refusing to format it");
        }
        if (type.equals(XFS)) {
            new Tool("mkfs.xfs", "xfsprogs").run("-q", "-K", device.toString());
        } else {
            new Tool("mkfs." + type, "e2fsprogs")
                    .run("-q", "-F", "-m", "0", "-E", "nodiscard", device.toString());
        }
    }

    /** What can be repaired without a question; takes a moment unless there is something. */
    private static void repair(Path device) {
        Tool.Ended checked = E2FSCK.end("-p", device.toString());
        if ((checked.code() & ERRORS_LEFT) != 0) {
            throw checked.failure("e2fsck");
        }
    }

    /** What a device has, of which nothing may be overwritten; empty if nothing is known. */
    private static String on(Path device) {
        Tool.Ended found =
                BLKID.end("--probe", "--output", "value", "--match-tag", "TYPE", device.toString());
        if (found.code() == NOTHING_FOUND) {
            return "";
        } else if (found.code() != 0) {
            throw found.failure("blkid");
        }
        String type = found.output().strip();
        return type.isEmpty() ? "a partition table" : type;
    }

    /** Mounts a device; makes the directory. */
    static void mount(Path device, Path at, String type, List<String> flags, boolean readOnly) {
        List<String> options = new ArrayList<>(flags);
        if (type.equals(XFS)) {
            options.add("nouuid"); // a copy of a volume may be mounted beside it
        }
        if (readOnly) {
            options.add("ro");
        }
        directory(at);
        List<String> words = new ArrayList<>(List.of("-t", type));
        if (!options.isEmpty()) {
            words.addAll(List.of("-o", String.join(",", options)));
        }
        words.addAll(List.of(device.toString(), at.toString()));
        Tool.Ended mounted = MOUNT.end(words.toArray(String[]::new));
        if (mounted.code() != 0) {
            throw readOnly ? unreadable(mounted) : mounted.failure("mount");
        }
    }

    /**
     * A copy of a file system in use has changes in its journal, and nobody may write them to their
     * places here. Without them files would be missing or torn.
     */
    private static StorageException unreadable(Tool.Ended mounted) {
        return new StorageException(
                ErrorCode.READ_ONLY,
                "%s; if the volume is a clone of a mounted file system, mount it read-write once to replay its journal"
                        .formatted(mounted.failure("mount").getMessage()));
    }

    /** Returns when all that was written to a mounted file system is on its device. */
    static void sync(Path at) {
        SYNC.run("--file-system", at.toString());
    }

    /** Returns when all that was written to a device itself has left this machine. */
    static void syncDevice(Path device) {
        SYNC.run(device.toString());
    }

    /** Lets a mounted file system fill its device; nothing happens if it does. */
    static void grow(Path device, Path at, String type) {
        if (type.equals(XFS)) {
            new Tool("xfs_growfs", "xfsprogs").run("-d", at.toString());
        } else {
            new Tool("resize2fs", "e2fsprogs").run(device.toString());
        }
    }

    /** Shows a directory or a device at another place, too. */
    static void bind(Path from, Path at, boolean readOnly) {
        if (Files.isDirectory(from)) {
            directory(at);
        } else {
            Optional.ofNullable(at.getParent()).ifPresent(FileSystems::directory);
            file(at);
        }
        // One call for both: between two there would be a place to write to.
        Tool.Ended bound =
                MOUNT.end("-o", readOnly ? "bind,ro" : "bind", from.toString(), at.toString());
        if (bound.code() != 0) {
            clear(at); // it may be bound already, and not read-only yet
            throw bound.failure("mount");
        }
    }

    /** Unmounts what is there, if something is, and deletes the place if it is empty. */
    static void clear(Path at) {
        while (MountTable.read().at(at).isPresent()) {
            UNMOUNT.run(at.toString());
        }
        try {
            if (Files.isDirectory(at) || (Files.isRegularFile(at) && Files.size(at) == 0)) {
                Files.delete(at);
            }
        } catch (DirectoryNotEmptyException e) {
            throw new StorageException(ErrorCode.IN_USE, at + " is not empty; refusing to delete it", e);
        } catch (IOException e) {
            throw failure(at, e);
        }
    }

    /** Takes a mount away that may be in use, and that nothing can be written to any more. */
    static void abandon(Path at) {
        UNMOUNT.run("--lazy", at.toString());
    }

    private static void directory(Path at) {
        try {
            Files.createDirectories(at);
        } catch (IOException e) {
            throw failure(at, e);
        }
    }

    private static void file(Path at) {
        try {
            if (!Files.exists(at)) {
                Files.createFile(at);
            }
        } catch (IOException e) {
            throw failure(at, e);
        }
    }

    /** What went wrong with a file, or with a place. */
    static StorageException failure(Path at, IOException e) {
        return new StorageException(ErrorCode.IO, at + ": " + Reason.of(e), e);
    }
}
