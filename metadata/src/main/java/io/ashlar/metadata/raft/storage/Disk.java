package io.ashlar.metadata.raft.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Syncs files to stable storage. Tests replace it to observe or fail syncs. */
@FunctionalInterface
public interface Disk {

    /** Calls {@code fsync}. */
    Disk REAL =
            path -> {
                try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
                    channel.force(true);
                }
            };

    /** Syncs a file's content or a directory's entries. */
    void sync(Path path) throws IOException;

    /** Syncs a directory tree, children before their parent. */
    default void syncTree(Path root) throws IOException {
        List<Path> inner;
        try (Stream<Path> tree = Files.walk(root)) {
            inner = tree.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : inner) {
            sync(path);
        }
    }
}
