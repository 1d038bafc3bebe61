package io.ashlar.ops.backup.store;

import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the file of a {@link BackupKey}, and checks its permissions and format. */
final class KeyFile {
    private static final Pattern COMMENT_OR_HEADER = Pattern.compile("(#|;|//|-----).*");

    private final Path path;
    private final List<String> lines;

    /** Whether its mode lets other users read it. */
    private final boolean readableMode;

    /**
     * Whether other users can really read the file: its mode allows that, and they can traverse
     * every directory above it.
     */
    private final boolean exposed;

    private KeyFile(Path path, List<String> lines, boolean readableMode, boolean exposed) {
        this.path = path;
        this.lines = lines;
        this.readableMode = readableMode;
        this.exposed = exposed;
    }

    static KeyFile read(Path path) {
        List<String> lines =
                TextFile.read(path).lines().stream().filter(line -> !line.isBlank()).toList();
        try {
            boolean readable =
                    Files.isRegularFile(path) && allows(path, PosixFilePermission.OTHERS_READ);
            return new KeyFile(path, lines, readable, readable && isReachable(path.toRealPath()));
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "cannot check the permissions of " + path + ": " + Reason.of(e),
                    e);
        }
    }

    private static boolean isReachable(Path file) throws IOException {
        for (Path directory = file.getParent();
                directory != null;
                directory = directory.getParent()) {
            if (!allows(directory, PosixFilePermission.OTHERS_EXECUTE)) {
                return false;
            }
        }
        return true;
    }

    private static boolean allows(Path file, PosixFilePermission permission) throws IOException {
        return Files.getPosixFilePermissions(file).contains(permission);
    }

    String firstLine() {
        return lines.isEmpty() ? "" : lines.getFirst();
    }

    private boolean beginsWithPublicText() {
        return lines.size() > 1 && COMMENT_OR_HEADER.matcher(firstLine()).matches();
    }

    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (readableMode) {
            warnings.add(worldReadable());
        }
        if (lines.size() > 1) {
            warnings.add(
                    beginsWithPublicText()
                            ? publicText()
                            : severalLines() + ", and only the first is used as the key");
        }
        return warnings;
    }

    void requireSecret() {
        if (exposed) {
            throw new StorageException(ErrorCode.INVALID, worldReadable());
        }
        if (beginsWithPublicText()) {
            throw new StorageException(ErrorCode.INVALID, publicText());
        }
    }

    void requireOneLine() {
        if (lines.size() > 1) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    severalLines()
                            + ", but a key is one line without comments: 'openssl rand -base64 32' makes one");
        }
    }

    String hint() {
        return " than "
                + path
                + (lines.size() > 1
                        ? ", which has several lines, of which only the first is used"
                        : "");
    }

    private String worldReadable() {
        return "the key file %s is world-readable: run 'chmod 600 %s'".formatted(path, path);
    }

    private String severalLines() {
        return "the key file %s has %s lines".formatted(path, lines.size());
    }

    private String publicText() {
        return severalLines()
                + ", and the first, which is used as the key, is a comment or header and no secret: back up to a new store with a key from 'openssl rand -base64 32'";
    }
}
