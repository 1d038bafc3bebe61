package io.ashlar.metadata.raft.storage;

import io.ashlar.common.file.FileTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;

/**
 * Where snapshots are: {@code checkpoints/TERM_INDEX/}, each a RocksDB checkpoint. Ratis sends a
 * snapshot to a peer file by file and then replaces that peer's whole directory {@code checkpoints}
 * by what it received, so the live tables are elsewhere. Which snapshot is the newest is asked for
 * with every append: it is remembered, not looked up.
 */
public final class CheckpointStorage implements StateMachineStorage {

    /** More than one: a leader may still be sending an old one, and nobody counts references. */
    public static final int RETAINED = 3;

    private static final String DIRECTORY = "checkpoints";
    private static final Pattern NAME = Pattern.compile("(\\d+)_(\\d+)");

    private final Disk disk;
    private Path root = Path.of("");
    private volatile Optional<Checkpoint> newest = Optional.empty();

    public CheckpointStorage(Disk disk) {
        this.disk = disk;
    }

    /** A checkpoint that is complete. */
    public record Checkpoint(TermIndex entry, Path directory, SnapshotInfo info) {}

    @Override
    public void init(RaftStorage storage) throws IOException {
        open(storage.getStorageDir().getRoot().toPath());
    }

    /** Finds the snapshots below a directory, and tidies up what a sudden end left there. */
    public void open(Path directory) throws IOException {
        root = directory;
        restore();
        Files.createDirectories(checkpoints());
        FileTree.delete(getTmpDir().toPath());
        for (Path left : list(checkpoints())) {
            if (entry(left).isEmpty()) {
                FileTree.delete(left);
            }
        }
        reload();
    }

    private Path checkpoints() {
        return root.resolve(DIRECTORY);
    }

    /** Up to where the newest snapshot of a peer that does not run holds the log. */
    public static Optional<TermIndex> newest(Path root) throws IOException {
        Path directory = root.resolve(DIRECTORY);
        return Files.isDirectory(directory)
                ? list(directory).stream()
                        .flatMap(path -> entry(path).stream())
                        .max(Comparator.naturalOrder())
                : Optional.empty();
    }

    private static Optional<TermIndex> entry(Path checkpoint) {
        Matcher m = NAME.matcher(checkpoint.getFileName().toString());
        return m.matches()
                ? Optional.of(
                        TermIndex.valueOf(Long.parseLong(m.group(1)), Long.parseLong(m.group(2))))
                : Optional.empty();
    }

    /**
     * Ratis publishes a snapshot in three steps: the old directory gets another name, the new one
     * gets its place, the old one is deleted. After the first alone the old one is all there is.
     */
    private void restore() throws IOException {
        for (Path old : list(root).reversed()) {
            if (old.getFileName().toString().startsWith(DIRECTORY + ".tmp")) {
                if (Files.exists(checkpoints())) {
                    FileTree.delete(old);
                } else {
                    Files.move(old, checkpoints(), StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
    }

    /** Puts what Ratis has received on stable storage; it does not do so itself. */
    public void syncReceived() throws IOException {
        disk.syncTree(getTmpDir().toPath());
    }

    /** After a snapshot is published. */
    public void published() throws IOException {
        disk.sync(root);
        reload();
    }

    /**
     * A snapshot begins to arrive: whatever else was received was interrupted.
     *
     * @param transfer what Ratis calls this one
     */
    void deleteTransfersExcept(String transfer) throws IOException {
        for (Path received : list(getTmpDir().toPath())) {
            if (!received.getFileName().toString().equals("snapshot-" + transfer)) {
                FileTree.delete(received);
            }
        }
    }

    /** Looks up the newest snapshot after the directory was replaced. */
    void reload() throws IOException {
        List<Checkpoint> all = all();
        newest = all.isEmpty() ? Optional.empty() : Optional.of(all.getLast());
    }

    public Optional<Checkpoint> newest() {
        return newest;
    }

    /** Where to make a checkpoint that {@link #complete} then publishes. */
    public Path begin(TermIndex entry) throws IOException {
        Path next = checkpoints().resolve(name(entry) + ".next");
        FileTree.delete(next);
        return next;
    }

    /** Publishes a checkpoint: from here on it is the newest snapshot. */
    public void complete(TermIndex entry, Path next) throws IOException {
        Path target = checkpoints().resolve(name(entry));
        if (Files.exists(target)) {
            FileTree.delete(next);
        } else {
            Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
            // Before the log behind it goes.
            disk.sync(checkpoints());
        }
        newest = Optional.of(checkpoint(entry, target));
    }

    private static String name(TermIndex entry) {
        return entry.getTerm() + "_" + entry.getIndex();
    }

    private List<Checkpoint> all() throws IOException {
        List<Checkpoint> all = new ArrayList<>();
        for (Path directory : list(checkpoints())) {
            Optional<TermIndex> entry = entry(directory);
            if (entry.isPresent()) {
                all.add(checkpoint(entry.get(), directory));
            }
        }
        all.sort(Comparator.comparing(Checkpoint::entry));
        return all;
    }

    private static Checkpoint checkpoint(TermIndex entry, Path directory) throws IOException {
        List<FileInfo> files = new ArrayList<>();
        for (Path file : list(directory)) {
            if (!file.getFileName().toString().endsWith(".md5")) {
                files.add(fileInfo(file));
            }
        }
        return new Checkpoint(entry, directory, new FileListSnapshotInfo(files, entry));
    }

    // Ratis computes the digest where it is null.
    @NullUnmarked
    private static FileInfo fileInfo(Path file) {
        return new FileInfo(file, null);
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return newest.map(Checkpoint::info).orElse(null);
    }

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        List<Checkpoint> all = all();
        for (Checkpoint old : all.subList(0, Math.max(0, all.size() - RETAINED))) {
            FileTree.delete(old.directory());
        }
    }

    @Override
    public void format() {}

    @Override
    public File getSnapshotDir() {
        return checkpoints().toFile();
    }

    @Override
    public File getTmpDir() {
        return root.resolve("tmp").toFile();
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        }
    }
}
