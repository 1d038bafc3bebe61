package io.ashlar.ops.kubernetes.node;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.FileTree;
import io.ashlar.ops.host.DiskContent;
import io.ashlar.ops.tool.Tool;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Creates, mounts and grows file systems by running their standard tools. */
final class FileSystems {

    private static final String XFS = "xfs";
    private static final int XFS_IN_PROGRESS_OFFSET = 126;
    private static final int ERRORS_LEFT = 4;

    private static final Tool MOUNT = new Tool("mount", "mount");
    private static final Tool UNMOUNT = new Tool("umount", "mount");
    private static final Tool E2FSCK = new Tool("e2fsck", "e2fsprogs");
    private static final Tool SYNC = new Tool("sync", "coreutils");

    private FileSystems() {}

    /** Formats a device that was never written, or checks and repairs its file system. */
    static void prepare(Path device, String type, FirstFormat first) {
        String has = DiskContent.type(device);
        if (has.isEmpty() || (has.equals(XFS) && isUnfinishedXfs(device))) {
            make(device, type, first);
        } else if (!has.equals(type)) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "the volume contains '%s', not %s; refusing to format it".formatted(has, type));
        } else if (!type.equals(XFS)) { // xfs replays its log when it is mounted
            repair(device);
        }
    }

    /** mkfs.xfs writes its superblock first, with this flag. mkfs.ext4 writes its own last. */
    private static boolean isUnfinishedXfs(Path device) {
        try (InputStream superblock = Files.newInputStream(device)) {
            superblock.skipNBytes(XFS_IN_PROGRESS_OFFSET);
            return superblock.read() > 0;
        } catch (IOException e) {
            throw failure(device, e);
        }
    }

    private static void make(Path device, String type, FirstFormat first) {
        if (!first.wasInterrupted()) {
            if (!DiskContent.isBlank(device) || first.hasData().getAsBoolean()) {
                throw new StorageException(
                        ErrorCode.IN_USE,
                        "the volume contains data but no usable file system; refusing to format it. Repair or restore it, or use it with volumeMode Block");
            }
            first.begin();
        }
        if (type.equals(XFS)) {
            new Tool("mkfs.xfs", "xfsprogs").run("-q", "-f", "-K", device.toString());
        } else {
            new Tool("mkfs." + type, "e2fsprogs")
                    .run("-q", "-F", "-m", "0", "-E", "nodiscard", device.toString());
        }
    }

    /** Repairs errors that need no confirmation. This is quick on a clean file system. */
    private static void repair(Path device) {
        Tool.Ended checked = E2FSCK.end("-p", device.toString());
        if ((checked.code() & ERRORS_LEFT) != 0) {
            throw checked.failure("e2fsck");
        }
    }

    /** Mounts a device, creating the mount point if necessary. */
    static void mount(Path device, Path at, String type, List<String> flags, boolean readOnly) {
        List<String> options = new ArrayList<>(flags);
        if (type.equals(XFS)) {
            options.add("nouuid"); // a clone has the same UUID and may be mounted on the same node
        }
        if (readOnly) {
            options.add("ro");
        }
        directory(at);
        List<String> arguments = new ArrayList<>(List.of("-t", type));
        if (!options.isEmpty()) {
            arguments.addAll(List.of("-o", String.join(",", options)));
        }
        arguments.addAll(List.of(device.toString(), at.toString()));
        Tool.Ended mounted = MOUNT.end(arguments.toArray(String[]::new));
        if (mounted.code() != 0) {
            throw readOnly ? readOnlyMountFailure(mounted) : mounted.failure("mount");
        }
    }

    /**
     * Explains a failed read-only mount. A clone of a mounted file system has a dirty journal,
     * which cannot be replayed on a read-only device. Without the replay, files would be missing or
     * torn.
     */
    private static StorageException readOnlyMountFailure(Tool.Ended mounted) {
        return new StorageException(
                ErrorCode.READ_ONLY,
                "%s; if the volume is a clone of a mounted file system, mount it read-write once to replay its journal"
                        .formatted(mounted.failure("mount").getMessage()));
    }

    /** Flushes a mounted file system to its device. */
    static void sync(Path at) {
        SYNC.run("--file-system", at.toString());
    }

    /** Flushes the data that was written directly to a block device. */
    static void syncDevice(Path device) {
        SYNC.run(device.toString());
    }

    /** Grows a mounted file system to the size of its device, if it is smaller. */
    static void grow(Path device, Path at, String type) {
        if (type.equals(XFS)) {
            new Tool("xfs_growfs", "xfsprogs").run("-d", at.toString());
        } else {
            new Tool("resize2fs", "e2fsprogs").run(device.toString());
        }
    }

    /** Bind-mounts a directory or a device node. */
    static void bind(Path from, Path at, boolean readOnly) {
        if (Files.isDirectory(from)) {
            bindDirectory(from, at, readOnly);
        } else {
            Optional.ofNullable(at.getParent()).ifPresent(FileSystems::directory);
            if (!Files.exists(at)) {
                access(at, () -> Files.createFile(at));
            }
            bindExisting(from, at, readOnly);
        }
    }

    static void bindDirectory(Path from, Path at, boolean readOnly) {
        directory(at);
        bindExisting(from, at, readOnly);
    }

    private static void bindExisting(Path from, Path at, boolean readOnly) {
        // Bind and set read-only in one call, so that no writable mount exists between two calls.
        Tool.Ended bound =
                MOUNT.end("-o", readOnly ? "bind,ro" : "bind", from.toString(), at.toString());
        if (bound.code() != 0) {
            clear(at); // the bind may have succeeded without becoming read-only
            throw bound.failure("mount");
        }
    }

    /** Unmounts everything at a path, and deletes the mount point if it is empty. */
    static void clear(Path at) {
        while (MountTable.read().at(at).isPresent()) {
            UNMOUNT.run(at.toString());
        }
        try {
            if (Files.isDirectory(at) || (Files.isRegularFile(at) && Files.size(at) == 0)) {
                Files.delete(at);
            }
        } catch (DirectoryNotEmptyException e) {
            throw new StorageException(
                    ErrorCode.IN_USE, at + " is not empty; refusing to delete it", e);
        } catch (IOException e) {
            throw failure(at, e);
        }
    }

    /** Lazily unmounts a file system that may be in use but can no longer be written. */
    static void unmountLazily(Path at) {
        UNMOUNT.run("--lazy", at.toString());
    }

    static void directory(Path at) {
        access(at, () -> Files.createDirectories(at));
    }

    /** A call that reads or changes files. */
    interface FileCall<T> {
        T run() throws IOException;
    }

    /** Lists a directory of the kernel or of the plugin; empty if it does not exist. */
    static List<Path> entries(Path directory) {
        try {
            return FileTree.list(directory);
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (IOException e) {
            throw failure(directory, e);
        }
    }

    /** Runs a call, and reports its error as a {@link #failure} of this path. */
    static <T> T access(Path at, FileCall<T> call) {
        try {
            return call.run();
        } catch (IOException e) {
            throw failure(at, e);
        }
    }

    /** Wraps an I/O error with the path that it concerns. */
    static StorageException failure(Path at, IOException e) {
        return StorageException.io(at.toString(), e);
    }
}
