package io.ashlar.metadata.raft.storage;

import io.ashlar.common.file.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * Replaces several files in a peer's directory atomically, in three steps.
 *
 * <ol>
 *   <li>The new files are written below {@code staging} and synced.
 *   <li>That directory is renamed to {@code staged}, which commits the change.
 *   <li>Each file is moved into place.
 * </ol>
 *
 * <p>After a crash during step 3, the next process that locks the directory finishes that step.
 */
public final class StagedFiles {

    private final Path directory;
    private final Path staging;
    private final Path staged;
    private final Disk disk;

    public StagedFiles(Path directory, Disk disk) {
        this.directory = directory;
        this.staging = directory.resolve("staging");
        this.staged = directory.resolve("staged");
        this.disk = disk;
    }

    /** Stages the new content of a file below the directory. */
    public void put(Path file, byte[] content) throws IOException {
        Path copy = staging.resolve(directory.relativize(file));
        Files.createDirectories(copy.resolveSibling(""));
        Files.write(copy, content);
    }

    /** Replaces all staged files. */
    public void commit() throws IOException {
        disk.syncTree(staging);
        Files.move(staging, staged, StandardCopyOption.ATOMIC_MOVE);
        recover();
    }

    /** Finishes a replacement that was committed, and discards one that was not. */
    public void recover() throws IOException {
        FileTree.delete(staging);
        if (Files.notExists(staged)) {
            return;
        }
        disk.sync(directory);
        List<Path> files;
        try (Stream<Path> tree = Files.walk(staged)) {
            files = tree.filter(path -> !Files.isDirectory(path)).toList();
        }
        for (Path file : files) {
            Path target = directory.resolve(staged.relativize(file));
            Files.move(file, target, StandardCopyOption.ATOMIC_MOVE);
            disk.sync(target.resolveSibling(""));
        }
        FileTree.delete(staged);
        disk.sync(directory);
    }
}
