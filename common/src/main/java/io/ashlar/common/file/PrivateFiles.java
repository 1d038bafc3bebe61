package io.ashlar.common.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Keeps files from the machine's other users, whatever the umask is.
 *
 * <p>A directory is <i>shared</i> if it has the setgid bit or its group may write to it. That group
 * keeps its access. Changing an owner or a mode may fail without an error, because a file may
 * belong to another user, and file systems such as SMB take both from their mount options.
 */
public final class PrivateFiles {

    private static final FileAttribute<?> FILE = attribute("rw-------");
    private static final FileAttribute<?> DIRECTORY = attribute("rwx------");

    private static final String MODE = "unix:mode";
    private static final int OWNER = 0700;
    private static final int GROUP = 0070;
    private static final int GROUP_WRITE = 0020;
    private static final int OTHERS = 0007;
    private static final int SETGID = 02000;
    private static final int STICKY = 01000;

    private PrivateFiles() {}

    private static FileAttribute<?> attribute(String permissions) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    }

    /** Opens a file. If that creates it, only its owner has access. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), FILE);
    }

    /** Creates an empty file, which must not exist, for its owner only. */
    public static void createFile(Path file) throws IOException {
        Files.createFile(file, FILE);
    }

    /** Creates a directory, which must not exist, for its owner only. */
    public static void createDirectory(Path directory) throws IOException {
        Files.createDirectory(directory, DIRECTORY);
    }

    /** Creates a directory for its owner only, and its parents. An existing one is not changed. */
    public static void ensureDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(parent(directory));
            Files.createDirectories(directory, DIRECTORY);
        }
    }

    /**
     * Closes a daemon's directory or a device to other users. If it has foreign entries, belongs to
     * another user or has the sticky bit, only the daemon's own entries are closed.
     *
     * @param own tests the name of an entry
     */
    public static void closeDirectory(Path directory, Predicate<String> own) {
        try (Stream<Path> listed = Files.list(directory)) {
            List<String> names = listed.map(entry -> String.valueOf(entry.getFileName())).toList();
            Path real = directory.toRealPath();
            boolean exclusive =
                    (mode(real) & STICKY) == 0
                            && names.stream().allMatch(own.or("lost+found"::equals));
            if (!exclusive || !close(real)) {
                names.stream().filter(own).map(real::resolve).forEach(PrivateFiles::close);
            }
        } catch (IOException | UncheckedIOException e) {
            // See the comment on the class.
        }
    }

    /** Closes a file or directory to other users. Returns false if they still have access. */
    public static boolean close(Path path) {
        try {
            int mode = mode(path);
            if ((mode & OTHERS) != 0 && !Files.isSymbolicLink(path)) {
                Files.setAttribute(path, MODE, mode & ~(isShared(mode) ? OTHERS : OTHERS | GROUP));
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether other users have any access. */
    public static boolean isOpen(Path path) throws IOException {
        return (mode(path) & OTHERS) != 0;
    }

    /**
     * Gives an entry of a tree to the users of that tree: to the group of a shared top directory,
     * and, if the entry belongs to root, to the nearest other user who owns a directory above it.
     */
    public static void inherit(Path entry, Path top) {
        try {
            if (!Files.isSymbolicLink(entry)) {
                restrict(entry, top);
                if (Files.getAttribute(entry, "unix:uid", NOFOLLOW_LINKS).equals(0)) {
                    change(entry, "unix:uid", nearestUser(parent(entry), top.toAbsolutePath()));
                }
            }
        } catch (IOException e) {
            // See the comment on the class.
        }
    }

    private static Object nearestUser(Path directory, Path top) throws IOException {
        Object owner = Files.getAttribute(directory, "unix:uid");
        return owner.equals(0) && directory.getNameCount() > top.getNameCount()
                ? nearestUser(parent(directory), top)
                : owner;
    }

    /** Limits a Unix socket to its owner, and to the group of a shared directory that holds it. */
    public static void restrictSocket(Path socket) throws IOException {
        restrict(socket, parent(socket));
    }

    private static void restrict(Path entry, Path directory) throws IOException {
        int model = mode(directory);
        int mode = mode(entry);
        boolean shared =
                isShared(model)
                        && change(entry, "unix:gid", Files.getAttribute(directory, "unix:gid"));
        int group = shared ? model & (mode & OWNER) >> 3 : 0;
        int wanted = (mode & ~(GROUP | OTHERS)) | group;
        if (wanted != mode) {
            Files.setAttribute(entry, MODE, wanted);
        }
    }

    /** Returns whether the entry has this owner or group now. */
    private static boolean change(Path entry, String attribute, Object id) {
        try {
            if (!id.equals(Files.getAttribute(entry, attribute, NOFOLLOW_LINKS))) {
                Files.setAttribute(entry, attribute, id, NOFOLLOW_LINKS);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isShared(int mode) {
        return (mode & (SETGID | GROUP_WRITE)) != 0;
    }

    private static int mode(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, MODE) & 07777;
    }

    private static Path parent(Path path) {
        return path.toAbsolutePath().resolveSibling("");
    }
}
