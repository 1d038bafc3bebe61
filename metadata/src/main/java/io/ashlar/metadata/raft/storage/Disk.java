package io.ashlar.metadata.raft.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** What makes files outlive a power cut. */
@FunctionalInterface
public interface Disk {

    /** The machine's own. */
    Disk REAL =
            path -> {
                try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
                    channel.force(true);
                }
            };

    /** Puts a file's content, or a directory's entries, on stable storage. */
    void sync(Path path) throws IOException;

    /** The same for a directory and all below it: what an entry names is there before it. */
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
