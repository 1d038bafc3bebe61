package io.ashlar.ops.kubernetes.node;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Moves storage daemons out of the node plugin's control group. A container runtime kills every
 * process in that group when the container ends.
 *
 * @param root the host's {@code /sys/fs/cgroup}: the version 2 hierarchy, or a directory of
 *     hierarchies
 */
public record Cgroups(Path root) {

    private static final String GROUP = "ashlar-fuse";
    private static final String PROCESSES = "cgroup.procs";

    /** Moves a process to the storage daemons' group in every hierarchy. */
    void adopt(long pid) {
        List<Path> hierarchies = hierarchies();
        if (hierarchies.isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID, "--cgroup-root " + root + " contains no cgroup hierarchy");
        }
        for (Path hierarchy : hierarchies) {
            Path group = hierarchy.resolve(GROUP);
            try {
                Files.createDirectories(group);
                inherit(hierarchy, group, "cpuset.cpus");
                inherit(hierarchy, group, "cpuset.mems");
                Files.writeString(group.resolve(PROCESSES), Long.toString(pid));
            } catch (IOException e) {
                throw FileSystems.failure(group, e);
            }
        }
    }

    private List<Path> hierarchies() {
        if (Files.exists(root.resolve(PROCESSES))) {
            return List.of(root);
        }
        return FileSystems.access(root, () -> FileTree.list(root)).stream()
                .filter(child -> Files.exists(child.resolve(PROCESSES)))
                .toList();
    }

    /** A new version 1 cpuset accepts no process until it has processors and memory nodes. */
    private static void inherit(Path parent, Path group, String setting) throws IOException {
        Path file = group.resolve(setting);
        if (Files.exists(file)
                && Files.exists(parent.resolve(setting))
                && Files.readString(file).isBlank()) {
            Files.writeString(file, Files.readString(parent.resolve(setting)));
        }
    }
}
