package io.ashlar.dataplane.store.log.format;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Identifies the page cache that holds a device's unsynced writes. If the identity has changed
 * after an unclean shutdown, those writes may be lost. The page cache is lost at a reboot, and also
 * when a file system that has shut down after an error is unmounted.
 *
 * @param bootId the kernel's boot id, or empty if unknown
 * @param mount a value that changes when the file system is unmounted and mounted again, or when
 *     the log file is replaced with a copy; empty if the file system provides no such value. Bind
 *     mounts deliberately do not change it, because a restarted container has new mounts but the
 *     same page cache
 */
public record PageCacheIdentity(String bootId, String mount) {

    public static final PageCacheIdentity UNKNOWN = new PageCacheIdentity("", "");

    private static final Logger LOG = LoggerFactory.getLogger(PageCacheIdentity.class);
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Path BLOCK_DEVICES = Path.of("/sys/dev/block");
    private static final Path FILE_SYSTEMS = Path.of("/sys/fs");

    /** Returns the current identity for the device in a directory. */
    public static PageCacheIdentity of(Path directory) throws IOException {
        String mount = mount(directory);
        return new PageCacheIdentity(
                Files.readString(BOOT_ID).strip(),
                mount.isEmpty() ? "" : mount + logFile(directory));
    }

    /**
     * Returns the inode number and creation time of the device's log file. These values reveal a
     * copy that was made of a running device, and that therefore lacks the later writes. If the
     * file system records no creation time, Java returns the modification time instead, so only the
     * inode number is used in that case.
     */
    static String logFile(Path directory) throws IOException {
        Path log = directory.resolve(LogFile.NAME);
        if (!Files.exists(log)) {
            return "";
        }
        BasicFileAttributes file = Files.readAttributes(log, BasicFileAttributes.class);
        boolean born = !file.creationTime().equals(file.lastModifiedTime());
        return " " + Files.getAttribute(log, "unix:ino") + (born ? " " + file.creationTime() : "");
    }

    /** Returns whether unsynced writes made under the identity {@code before} may be lost. */
    boolean mayHaveLostWritesOf(PageCacheIdentity before) {
        // Compare only the common prefix, because earlier versions did not record the log file.
        boolean sameMount =
                mount.isEmpty()
                        || before.mount.isEmpty()
                        || (mount + " ").startsWith(before.mount + " ")
                        || (before.mount + " ").startsWith(mount + " ");
        return !bootId.equals(before.bootId) || !sameMount;
    }

    /**
     * Returns the file system type and the inode number of {@code /sys/fs/TYPE/DISK}. On ext4, XFS
     * and others, the kernel creates that directory with a new inode number each time it activates
     * the file system.
     */
    private static String mount(Path directory) throws IOException {
        long device = (Long) Files.getAttribute(directory, "unix:dev");
        Path disk = BLOCK_DEVICES.resolve(major(device) + ":" + minor(device));
        if (!Files.exists(disk) || !Files.isDirectory(FILE_SYSTEMS)) {
            return mountOfBtrfs(directory);
        }
        Path name = disk.toRealPath().getFileName();
        try (DirectoryStream<Path> types = Files.newDirectoryStream(FILE_SYSTEMS)) {
            for (Path type : types) {
                Path used = type.resolve(name);
                if (Files.isDirectory(used)) {
                    return type.getFileName() + " " + Files.getAttribute(used, "unix:ino");
                }
            }
        }
        return "";
    }

    /**
     * Returns the mount identity on btrfs, whose files do not report a real block device. It finds
     * the block device in the mount table, and looks for it in {@code /sys/fs/btrfs/UUID/devices}.
     */
    private static String mountOfBtrfs(Path directory) {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(FILE_SYSTEMS.resolve("btrfs"))) {
            Path named = Path.of(Files.getFileStore(directory).name());
            Path disk = Files.exists(named) ? named.toRealPath() : named; // absent in a container
            for (Path used : all) {
                if (Files.exists(used.resolve("devices/" + disk.getFileName()))) {
                    return "btrfs " + Files.getAttribute(used, "unix:ino");
                }
            }
        } catch (IOException | InvalidPathException e) {
            LOG.debug("cannot identify the btrfs file system that holds {}", directory, e);
        }
        return "";
    }

    /** Equivalent to glibc's {@code gnu_dev_major}. */
    private static long major(long device) {
        return ((device >>> 8) & 0xfff) | ((device >>> 32) & 0xfffff000L);
    }

    private static long minor(long device) {
        return (device & 0xff) | ((device >>> 12) & 0xffffff00L);
    }
}
