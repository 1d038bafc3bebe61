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
 * Stores Raft snapshots as RocksDB checkpoints in {@code checkpoints/TERM_INDEX/}. The live tables
 * must be outside {@code checkpoints}, because Ratis replaces that whole directory when it installs
 * a snapshot from the leader. The description of the newest snapshot is cached, because Ratis asks
 * for it on every append.
 */
public final class CheckpointStorage implements StateMachineStorage {

    /**
     * The number of snapshots to keep. It is more than one, because a leader may still be sending
     * an older snapshot, and snapshots are not reference-counted.
     */
    public static final int RETAINED = 3;

    private static final String DIRECTORY = "checkpoints";
    private static final Pattern NAME = Pattern.compile("(\\d+)_(\\d+)");

    private final Disk disk;
    private Path root = Path.of("");
    private volatile Optional<Checkpoint> newest = Optional.empty();

    public CheckpointStorage(Disk disk) {
        this.disk = disk;
    }

    /** A complete checkpoint. */
    public record Checkpoint(TermIndex entry, Path directory, SnapshotInfo info) {}

    @Override
    public void init(RaftStorage storage) throws IOException {
        open(storage.getStorageDir().getRoot().toPath());
    }

    /** Finds the snapshots below a directory, and cleans up after a crash. */
    public void open(Path directory) throws IOException {
        root = directory;
        restore();
        Files.createDirectories(checkpoints());
        FileTree.delete(getTmpDir().toPath());
        for (Path left : FileTree.list(checkpoints())) {
            if (entry(left).isEmpty()) {
                FileTree.delete(left);
            }
        }
        reload();
    }

    private Path checkpoints() {
        return root.resolve(DIRECTORY);
    }

    /** Returns the last log entry in the newest snapshot of a stopped peer. */
    public static Optional<TermIndex> newest(Path root) throws IOException {
        Path directory = root.resolve(DIRECTORY);
        return Files.isDirectory(directory)
                ? FileTree.list(directory).stream()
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
     * Recovers from an interrupted snapshot install. Ratis renames the old directory, moves the new
     * one into place, and deletes the old one. If it completed only the first step, the old
     * directory must be restored.
     */
    private void restore() throws IOException {
        for (Path old : FileTree.list(root).reversed()) {
            if (old.getFileName().toString().startsWith(DIRECTORY + ".tmp")) {
                if (Files.exists(checkpoints())) {
                    FileTree.delete(old);
                } else {
                    Files.move(old, checkpoints(), StandardCopyOption.ATOMIC_MOVE);
                }
            }
        }
    }

    /** Syncs a received snapshot, which Ratis does not do itself. */
    public void syncReceived() throws IOException {
        disk.syncTree(getTmpDir().toPath());
    }

    /** Makes the rename of an installed snapshot durable, and loads that snapshot. */
    public void published() throws IOException {
        disk.sync(root);
        reload();
    }

    /**
     * Deletes the remains of interrupted transfers when a new one begins.
     *
     * @param transfer Ratis' request id for the new transfer
     */
    void deleteTransfersExcept(String transfer) throws IOException {
        for (Path received : FileTree.list(getTmpDir().toPath())) {
            if (!received.getFileName().toString().equals("snapshot-" + transfer)) {
                FileTree.delete(received);
            }
        }
    }

    /** Finds the newest snapshot after the directory was replaced. */
    void reload() throws IOException {
        List<Checkpoint> all = all();
        newest = all.isEmpty() ? Optional.empty() : Optional.of(all.getLast());
    }

    public Optional<Checkpoint> newest() {
        return newest;
    }

    /** Returns the path at which to create a checkpoint for {@link #complete}. */
    public Path begin(TermIndex entry) throws IOException {
        Path next = checkpoints().resolve(name(entry) + ".next");
        FileTree.delete(next);
        return next;
    }

    /** Publishes a checkpoint as the newest snapshot. */
    public void complete(TermIndex entry, Path next) throws IOException {
        Path target = checkpoints().resolve(name(entry));
        if (Files.exists(target)) {
            FileTree.delete(next);
        } else {
            Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
            // The rename must be durable before Ratis purges the log.
            disk.sync(checkpoints());
        }
        newest = Optional.of(checkpoint(entry, target));
    }

    private static String name(TermIndex entry) {
        return entry.getTerm() + "_" + entry.getIndex();
    }

    private List<Checkpoint> all() throws IOException {
        List<Checkpoint> all = new ArrayList<>();
        for (Path directory : FileTree.list(checkpoints())) {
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
        for (Path file : FileTree.list(directory)) {
            if (!file.getFileName().toString().endsWith(".md5")) {
                files.add(fileInfo(file));
            }
        }
        return new Checkpoint(entry, directory, new FileListSnapshotInfo(files, entry));
    }

    // Ratis computes the digest if it is null.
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
}
