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
 * How long the kernel keeps what was written and not synced: until the machine stops, or the file
 * system does. One that shuts itself down after an error drops it when it is unmounted.
 *
 * @param bootId names the machine's current boot; empty if unknown
 * @param mount names the time for which the file system has been in use, however often it was
 *     mounted elsewhere meanwhile: a container's mounts are new at each start, and what was written
 *     is still there. It also names the log file. Empty where the file system does not tell
 */
public record PageCacheIdentity(String bootId, String mount) {

    public static final PageCacheIdentity UNKNOWN = new PageCacheIdentity("", "");

    private static final Logger LOG = LoggerFactory.getLogger(PageCacheIdentity.class);
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");
    private static final Path BLOCK_DEVICES = Path.of("/sys/dev/block");
    private static final Path FILE_SYSTEMS = Path.of("/sys/fs");

    /** The current one of what is written below a directory. */
    public static PageCacheIdentity of(Path directory) throws IOException {
        String mount = mount(directory);
        return new PageCacheIdentity(
                Files.readString(BOOT_ID).strip(),
                mount.isEmpty() ? "" : mount + logFile(directory));
    }

    /**
     * The inode and birth time of the device's log. A copy of a running device has others, and
     * lacks what was written after it was made. Where the file system records no birth time, Java
     * gives the time of the last change, so only the inode is used.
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

    /** Whether what was written in that one, and not synced, may be gone in this one. */
    boolean mayHaveLostWritesOf(PageCacheIdentity before) {
        // Only the words that both have are compared: earlier versions name no log file.
        boolean sameMount =
                mount.isEmpty()
                        || before.mount.isEmpty()
                        || (mount + " ").startsWith(before.mount + " ")
                        || (before.mount + " ").startsWith(mount + " ");
        return !bootId.equals(before.bootId) || !sameMount;
    }

    /**
     * ext4, xfs and others have a directory {@code /sys/fs/TYPE/DISK} while they are in use. The
     * kernel numbers it anew each time it is made.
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

    /** Its files name no disk. The mount table does, and {@code /sys/fs/btrfs/UUID/devices}. */
    private static String mountOfBtrfs(Path directory) {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(FILE_SYSTEMS.resolve("btrfs"))) {
            Path named = Path.of(Files.getFileStore(directory).name());
            Path disk = Files.exists(named) ? named.toRealPath() : named; // a container lacks it
            for (Path used : all) {
                if (Files.exists(used.resolve("devices/" + disk.getFileName()))) {
                    return "btrfs " + Files.getAttribute(used, "unix:ino");
                }
            }
        } catch (IOException | InvalidPathException e) {
            LOG.debug("{} is on no btrfs that can be found", directory, e);
        }
        return "";
    }

    /** As glibc's {@code gnu_dev_major}. */
    private static long major(long device) {
        return ((device >>> 8) & 0xfff) | ((device >>> 32) & 0xfffff000L);
    }

    private static long minor(long device) {
        return (device & 0xff) | ((device >>> 12) & 0xffffff00L);
    }
}
