package io.ashlar.ops.kubernetes.nfs;

import io.ashlar.common.file.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * The directories of a shared volume. The clients' files are in {@code .ashlar-share/export}, so
 * that the server's recovery state can be on the same file system and out of their sight.
 *
 * @param root the root of the mounted file system
 */
public record ShareLayout(Path root) {

    private static final String HOME = ".ashlar-share";

    Path home() {
        return root.resolve(HOME);
    }

    /** The directory with the clients' files. */
    public Path export() {
        return home().resolve("export");
    }

    Path recovery() {
        return home().resolve("recovery");
    }

    SpareDirectories spares() {
        return new SpareDirectories(home().resolve("spare"));
    }

    /**
     * Whether the file system has this layout. A link, which a tenant may have made, does not
     * count.
     */
    public boolean exists() {
        return Files.isDirectory(home(), LinkOption.NOFOLLOW_LINKS)
                && Files.isDirectory(export(), LinkOption.NOFOLLOW_LINKS);
    }

    /**
     * Moves the files of an ordinary file system into the export, unless that was done. The export
     * gets its name last, so an interrupted call is continued by the next.
     */
    void create() throws IOException {
        if (exists()) {
            return;
        }
        Path incoming = home().resolve("incoming");
        directory(home());
        directory(incoming);
        for (Path entry : FileTree.list(root)) {
            if (!Set.of(HOME, "lost+found").contains(entry.getFileName().toString())) {
                Files.move(entry, incoming.resolve(entry.getFileName()));
            }
        }
        for (String attribute : List.of("unix:uid", "unix:gid", "unix:mode")) {
            Files.setAttribute(incoming, attribute, Files.getAttribute(root, attribute));
        }
        Files.move(incoming, export());
    }

    /** Creates a directory unless it exists. Fails if a link or a file has its name. */
    static Path directory(Path path) throws IOException {
        return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)
                ? path
                : Files.createDirectory(path);
    }
}
