package io.ashlar.common.file;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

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

    /**
     * Creates a daemon's directory or a device, or closes an existing one to other users. If it
     * belongs to another user, this process's entries in it are closed instead. A directory with
     * the sticky bit, such as {@code /tmp}, is not changed.
     */
    public static void ensureDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(parent(directory));
            Files.createDirectories(directory, DIRECTORY);
        }
        Path real = directory.toRealPath();
        if ((mode(real) & STICKY) == 0 && !close(real)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(real)) {
                for (Path entry : entries) {
                    var _ = close(entry);
                }
            }
        }
    }

    /** Returns false if other users still have access. */
    private static boolean close(Path path) {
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
     * Gives an entry of a tree to the users of that tree: to the owner of its top directory if this
     * process is root, and to the group of a shared one.
     */
    public static void inherit(Path entry, Path top) {
        try {
            if (!Files.isSymbolicLink(entry)) {
                restrict(entry, top);
                Object owner = Files.getAttribute(top, "unix:uid");
                if (!owner.equals(0)) {
                    change(entry, "unix:uid", owner);
                }
            }
        } catch (IOException e) {
            // See the comment on the class.
        }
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
