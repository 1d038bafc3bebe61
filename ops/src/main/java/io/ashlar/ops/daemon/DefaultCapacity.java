package io.ashlar.ops.daemon;

import io.ashlar.common.file.FileTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Decides how much of a file system a device takes if its size is not given. */
public final class DefaultCapacity {
    private static final int SHARED_PERCENT = 90;
    private static final int DEDICATED_PERCENT = 99;

    /** Space for a device's other files, and for the file system's own metadata. */
    private static final long MIN_LEFT_BYTES = 256L << 20;

    /**
     * A line of mountinfo for a whole ext4 or XFS. Other types need space for overwrites, or share
     * a pool, and a bind mount hides the other files.
     */
    private static final Pattern WHOLE = Pattern.compile("\\S+ \\S+ \\S+ / .* - (ext4|xfs) .*");

    private DefaultCapacity() {}

    /** Returns the capacity for a device in this directory, which need not exist. */
    public static long of(Path directory, long availableBytes) {
        try {
            return of(
                    directory, availableBytes, Files.readAllLines(Path.of("/proc/self/mountinfo")));
        } catch (IOException | UncheckedIOException _) {
            return shared(availableBytes);
        }
    }

    static long of(Path directory, long availableBytes, List<String> mounts) throws IOException {
        long dedicated =
                Math.min(availableBytes / 100 * DEDICATED_PERCENT, availableBytes - MIN_LEFT_BYTES);
        return isAlone(directory, mounts)
                ? Math.max(dedicated, shared(availableBytes))
                : shared(availableBytes);
    }

    static long shared(long availableBytes) {
        return availableBytes / 100 * SHARED_PERCENT;
    }

    /** Whether the directory's file system holds nothing besides it. */
    private static boolean isAlone(Path directory, List<String> mounts) throws IOException {
        Path path = directory.toFile().getCanonicalFile().toPath();
        for (Path parent = path.getParent(); parent != null; parent = parent.getParent()) {
            String point = path.toString().replace(" ", "\\040");
            Optional<String> top =
                    mounts.reversed().stream()
                            .filter(line -> line.split(" ", 6)[4].equals(point))
                            .findFirst();
            if (top.isPresent()) {
                return WHOLE.matcher(top.get()).matches();
            }
            if (Files.exists(parent) && hasOthers(parent, path)) {
                return false;
            }
            path = parent;
        }
        return false;
    }

    private static boolean hasOthers(Path parent, Path own) throws IOException {
        return FileTree.list(parent).stream()
                .anyMatch(entry -> !entry.equals(own) && !entry.endsWith("lost+found"));
    }
}
