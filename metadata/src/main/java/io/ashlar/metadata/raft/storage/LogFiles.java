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
 * The log of a peer that does not run. Ratis can only refuse a damaged file or drop all from the
 * first damaged entry on; which of both is right is decided here, before it reads.
 */
public final class LogFiles {

    private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);

    private final Path root;
    private final Path directory;
    private final Disk disk;

    /**
     * The files below Ratis' directory.
     *
     * @param root Ratis' own, of the group
     */
    public LogFiles(Path root, Disk disk) {
        this.root = root;
        this.directory = root.resolve("current");
        this.disk = disk;
    }

    /**
     * Makes sure that all of it can be read. After a sudden end it ends before a write that was cut
     * short, and its newest file is written anew: if a sync has failed, the kernel may still show
     * what is not on the disk, and would not try again.
     *
     * @param torn whether the last process did not close it
     * @throws StorageException {@code CORRUPT} if an entry is damaged that may have been confirmed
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

    /** Whether Ratis has closed it: it does not where its thread is interrupted. */
    public boolean isClosed() throws IOException {
        List<LogFile.Name> names = names();
        return names.isEmpty() || LogFile.read(names.getLast()).isComplete();
    }

    /** Ratis does not go on with a log that ends before the newest snapshot; that has it all. */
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
                "entry %d of the log is damaged or missing, at byte %d of %s, and may have been acknowledged: if a majority of the peers is healthy, start this one with an empty directory; if it is the last peer, 'ashlar metadata override' discards that entry and all after it"
                        .formatted(next(file), file.end(), file.name().path()));
    }

    /** The last entry before the first damage. */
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

    /** Gives up the first damaged entry and all that follow it. */
    public void truncateAtDamage() throws IOException {
        List<LogFile.Name> names = names();
        for (int i = 0; i < names.size(); i++) {
            LogFile file = LogFile.read(names.get(i));
            if (!file.isComplete()) {
                // The last first, and the damage at the end: whoever is interrupted can begin
                // again.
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

    /** Only the whole entries; more may come behind them. */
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
        // 1. complete and durable under another name, 2. renamed: either one or the other is there.
        Files.write(next, file.validBytes());
        disk.sync(next);
        Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
        disk.sync(directory);
    }

    /** The files, oldest first. */
    public List<LogFile.Name> names() throws IOException {
        if (Files.notExists(directory)) {
            return List.of(); // it died before its first entry
        }
        try (Stream<Path> all = Files.list(directory)) {
            return all.flatMap(path -> LogFile.name(path).stream())
                    .sorted(Comparator.comparingLong(LogFile.Name::first))
                    .toList();
        }
    }
}
