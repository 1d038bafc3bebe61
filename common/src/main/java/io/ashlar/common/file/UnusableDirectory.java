package io.ashlar.common.file;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Explains to an operator why a directory cannot be used. */
public final class UnusableDirectory {

    private UnusableDirectory() {}

    /** Returns an {@code IO} failure that names the directory, the cause and the remedy. */
    public static StorageException because(Path directory, IOException cause) {
        return because(directory, cause, System.getProperty("user.name", "another user"));
    }

    static StorageException because(Path directory, IOException cause, String user) {
        return new StorageException(
                ErrorCode.IO,
                "cannot use the directory " + directory + ": " + why(directory, cause, user),
                cause);
    }

    /** Returns a warning if root is about to create files in another user's directory. */
    public static Optional<String> rootWarning(Path directory) {
        return owner(nearestExisting(directory.toAbsolutePath()))
                .flatMap(owner ->
                        rootWarning(directory, owner, System.getProperty("user.name", "")));
    }

    static Optional<String> rootWarning(Path directory, String owner, String user) {
        if (!user.equals("root") || owner.equals(user)) {
            return Optional.empty();
        }
        return Optional.of(
                "warning: new files will belong to root; if the daemon runs as %s, run 'chown -R %s %s' before you start it"
                        .formatted(owner, owner, directory));
    }

    private static String why(Path directory, IOException cause, String user) {
        if (cause instanceof AccessDeniedException denied) {
            Path refused = nearestExisting(Path.of(denied.getFile()).toAbsolutePath());
            return owner(refused)
                    .filter(owner -> !owner.equals(user))
                    .map(owner ->
                            "%s belongs to %s, and this process runs as %s; '%s %s %s' changes the owner"
                                    .formatted(
                                            refused,
                                            owner,
                                            user,
                                            Files.exists(directory) ? "chown -R" : "install -d -o",
                                            user,
                                            directory))
                    .orElse("the permissions of " + refused + " do not allow it");
        }
        String reason =
                cause instanceof FileSystemException failed
                        ? String.valueOf(failed.getReason())
                        : String.valueOf(cause.getMessage());
        if (reason.contains("No space left")) {
            return "its file system is full; free some space there";
        }
        return reason.contains("Read-only file system")
                ? "its file system is read-only; mount it for writing, or, under systemd, name the"
                        + " directory in ReadWritePaths= of the unit"
                : Reason.of(cause);
    }

    /** Returns the file if it exists, and otherwise its nearest existing ancestor. */
    private static Path nearestExisting(Path file) {
        Path found = file;
        while (!Files.exists(found) && found.getParent() != null) {
            found = found.getParent();
        }
        return found;
    }

    private static Optional<String> owner(Path file) {
        try {
            return Optional.of(Files.getOwner(file).getName());
        } catch (IOException | UnsupportedOperationException e) {
            return Optional.empty();
        }
    }
}
