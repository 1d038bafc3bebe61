package io.ashlar.metadata.raft.storage;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks and repairs the log of a stopped peer, before Ratis reads it. Ratis itself can only refuse
 * to start on a damaged segment, or drop all entries from the first damaged one on. This class
 * decides between the two: it drops a torn write, which was never acknowledged, and refuses any
 * other damage.
 */
public final class LogFiles {

    private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);

    private final Path root;
    private final Path directory;
    private final Disk disk;

    /** Refers to the log below {@code root}, which is Ratis' directory for the group. */
    public LogFiles(Path root, Disk disk) {
        this.root = root;
        this.directory = root.resolve("current");
        this.disk = disk;
    }

    /**
     * Ensures that the whole log is readable. After a crash, it discards a torn write and rewrites
     * the open segment: after a failed sync, the page cache may hold data that is not on the disk
     * and that the kernel will not write again.
     *
     * @param torn whether the previous process ended without closing the log
     * @throws StorageException {@code CORRUPT} if a damaged entry may have been acknowledged
     */
    public void check(boolean torn) throws IOException {
        List<LogFile.Name> names = names();
        for (LogFile.Name name : names) {
            LogFile file = LogFile.read(name);
            boolean truncated = file.isTruncatedAtEntry() && name.equals(names.getLast());
            if (!file.isComplete() && !(torn && (truncated || file.isTorn()))) {
                throw damaged(file);
            }
            if (truncated) {
                Files.move(name.path(), directory.resolve(name.upTo(next(file) - 1)));
                disk.sync(directory);
            }
            if (torn && name.isOpen()) {
                if (!file.endsInZeros()) {
                    LOG.info(
                            "{}: discarding entry {}, which was only partly written",
                            name.path(),
                            next(file));
                }
                keepValidEntries(file);
            }
        }
        if (torn) {
            deleteIfBehindSnapshot();
        }
    }

    /** Returns whether Ratis closed the log cleanly. It does not if its thread was interrupted. */
    public boolean isClosed() throws IOException {
        List<LogFile.Name> names = names();
        return names.isEmpty() || LogFile.read(names.getLast()).isComplete();
    }

    /**
     * Deletes the log if it ends before the newest snapshot. Ratis cannot continue such a log, and
     * the snapshot covers all its entries.
     */
    private void deleteIfBehindSnapshot() throws IOException {
        Optional<TermIndex> snapshot = CheckpointStorage.newest(root);
        if (snapshot.isPresent()
                && end().filter(end -> end.getIndex() >= snapshot.get().getIndex()).isEmpty()) {
            for (LogFile.Name name : names()) {
                Files.delete(name.path());
            }
            disk.sync(directory);
        }
    }

    private static long next(LogFile file) {
        return file.name().first() + file.validEntries();
    }

    private static StorageException damaged(LogFile file) {
        return new StorageException(
                ErrorCode.CORRUPT,
                "entry %s of the log is damaged or missing, at byte %s of %s, and may have been acknowledged: if a majority of the peers is healthy, start this one with an empty directory; if it is the last peer, 'ashlar metadata override' discards that entry and all after it"
                        .formatted(next(file), file.end(), file.name().path()));
    }

    /** Returns the last entry before the first damage. */
    public Optional<TermIndex> end() throws IOException {
        Optional<TermIndex> end = Optional.empty();
        for (LogFile.Name name : names()) {
            LogFile file = LogFile.read(name);
            if (file.validEntries() > 0) {
                end = Optional.of(file.lastValid());
            }
            if (!file.isComplete()) {
                break;
            }
        }
        return end;
    }

    /** Discards the first damaged entry and all later ones. */
    public void truncateAtDamage() throws IOException {
        List<LogFile.Name> names = names();
        for (int i = 0; i < names.size(); i++) {
            LogFile file = LogFile.read(names.get(i));
            if (!file.isComplete()) {
                // Delete from the end and repair the damage last, so an interrupted run can be
                // repeated.
                for (LogFile.Name later : names.subList(i + 1, names.size()).reversed()) {
                    Files.delete(later.path());
                    disk.sync(directory);
                }
                keepValidEntries(file);
                break;
            }
        }
        disk.sync(directory);
        deleteIfBehindSnapshot();
    }

    /** Replaces a segment by an open segment that holds only its valid prefix. */
    private void keepValidEntries(LogFile file) throws IOException {
        Path old = file.name().path();
        Path open = directory.resolve("log_inprogress_" + file.name().first());
        if (file.validEntries() > 0) {
            replace(file, open);
        }
        if (file.validEntries() == 0 || !old.equals(open)) {
            Files.delete(old);
        }
    }

    private void replace(LogFile file, Path target) throws IOException {
        Path next = directory.resolve("mended");
        // 1. Write and sync under another name. 2. Rename. A crash leaves the old or the new file.
        Files.write(next, file.validBytes());
        disk.sync(next);
        Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
        disk.sync(directory);
    }

    /** Returns the segments, oldest first. */
    public List<LogFile.Name> names() throws IOException {
        if (Files.notExists(directory)) {
            return List.of(); // the peer stopped before its first entry
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.flatMap(path -> LogFile.name(path).stream())
                    .sorted(Comparator.comparingLong(LogFile.Name::first))
                    .toList();
        }
    }
}
