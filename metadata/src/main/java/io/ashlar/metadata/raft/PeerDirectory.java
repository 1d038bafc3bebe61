package io.ashlar.metadata.raft;

import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.file.FileTree;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.common.file.UnusableDirectory;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.storage.Disk;
import io.ashlar.metadata.raft.storage.KnownCommits;
import io.ashlar.metadata.raft.storage.StagedFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The directory of one metadata peer, which is locked while this object is open. It has three
 * marker files:
 *
 * <ul>
 *   <li>{@code peer} names the peer that owns the directory, so that no other peer starts with this
 *       log.
 *   <li>{@code new} exists until the peer has joined its group. A directory that has this file is
 *       wiped at the next start.
 *   <li>{@code running} exists from when the log is opened until it is closed cleanly, so it
 *       reveals a crash.
 * </ul>
 */
final class PeerDirectory implements AutoCloseable {

    private static final String FORMAT = "ashlar metadata peer, format 1";
    private static final Pattern TEXT = Pattern.compile(FORMAT + "\nid (.+)\npeers (.+)\n");
    static final String PEER = "peer";
    private static final String NEW = "new";
    private static final String RUNNING = "running";
    private static final Predicate<String> OWN_ENTRY =
            Pattern.compile(
                            "(peer|new|running|lock|commits|raft|tables|staging|staged|notifications\\.json)(\\.next)?")
                    .asMatchPredicate();

    private final Path directory;
    private final FileChannel lock;
    private final PeerConfig owner;
    private final boolean empty;
    private final boolean torn;

    private PeerDirectory(
            Path directory, FileChannel lock, PeerConfig owner, boolean empty, boolean torn) {
        this.directory = directory;
        this.lock = lock;
        this.owner = owner;
        this.empty = empty;
        this.torn = torn;
    }

    static PeerDirectory open(PeerConfig config) {
        Path directory = config.directory();
        try {
            PrivateFiles.ensureDirectory(directory);
            FileChannel lock = lock(directory);
            try {
                return open(directory, lock, config);
            } catch (StorageException | IOException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw UnusableDirectory.because(directory, e);
        }
    }

    /**
     * Opens the directory of a stopped peer, for offline commands.
     *
     * @throws StorageException {@code NOT_FOUND} if it holds no log
     */
    static PeerDirectory openExisting(Path directory) {
        try {
            if (isEmpty(directory)) {
                throw new StorageException(
                        ErrorCode.NOT_FOUND, directory + " holds no log of a metadata peer");
            }
            FileChannel lock = lock(directory);
            try {
                new StagedFiles(directory, Disk.REAL).recover();
                boolean torn = Files.exists(directory.resolve(RUNNING));
                return new PeerDirectory(
                        directory, lock, owner(directory).orElseThrow(), false, torn);
            } catch (StorageException | IOException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw UnusableDirectory.because(directory, e);
        }
    }

    static boolean isEmpty(Path directory) {
        return Files.exists(directory.resolve(NEW)) || !Files.isDirectory(log(directory));
    }

    private static FileChannel lock(Path directory) throws IOException {
        FileChannel channel =
                FileChannel.open(
                        directory.resolve("lock"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        Optional<FileLock> held;
        try {
            held = Optional.ofNullable(channel.tryLock());
        } catch (OverlappingFileLockException e) {
            held = Optional.empty();
        }
        if (held.isEmpty()) {
            channel.close();
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "directory "
                            + directory
                            + " is in use by another metadata peer: stop it, or give this one its"
                            + " own directory");
        }
        return channel;
    }

    private static PeerDirectory open(Path directory, FileChannel lock, PeerConfig config)
            throws IOException {
        new StagedFiles(directory, Disk.REAL).recover();
        Optional<PeerConfig> owner = owner(directory);
        if (owner.isPresent() && !owner.get().self().equals(config.self())) {
            throw new StorageException(ErrorCode.WRONG_CLUSTER, refusal(owner.get(), config));
        }
        boolean empty = isEmpty(directory);
        if (empty) {
            // 1. Mark the directory as new. 2. Delete an earlier attempt. 3. Record the owner.
            DurableFile.replace(directory.resolve(NEW), "");
            for (String leftover : List.of("raft", "tables", KnownCommits.FILE)) {
                FileTree.delete(directory.resolve(leftover));
            }
            DurableFile.replace(directory.resolve(PEER), text(config));
        }
        PrivateFiles.closeDirectory(directory, OWN_ENTRY);
        boolean torn = Files.exists(directory.resolve(RUNNING));
        return new PeerDirectory(
                directory, lock, empty ? config : owner.orElse(config), empty, torn);
    }

    private static String refusal(PeerConfig owner, PeerConfig config) {
        String advice =
                owner.id().equals(config.id())
                        ? "if the group has new addresses, stop all peers and run 'ashlar metadata readdress --dir %s --peers %s' for each one's directory. If only this peer moves, or this machine is a clone, give it an empty directory while a majority runs"
                                .formatted(config.directory(), PeerAddress.format(config.peers()))
                        : "give each peer its own directory";
        return "directory %s belongs to metadata peer %s, not to %s: %s. Never empty the directories of all peers: they would form a new cluster without volumes"
                .formatted(config.directory(), owner.self(), config.self(), advice);
    }

    /** Returns the directory in which Ratis keeps the log, term and vote. */
    static Path log(Path directory) {
        return directory.resolve("raft").resolve(Group.ID.getUuid().toString());
    }

    /** Returns the content of the file {@code peer}. */
    static String text(PeerConfig config) {
        return "%s\nid %s\npeers %s\n"
                .formatted(FORMAT, config.id(), PeerAddress.format(config.peers()));
    }

    /** Reads the directory's owner; empty if it has none yet. */
    private static Optional<PeerConfig> owner(Path directory) throws IOException {
        Path file = directory.resolve(PEER);
        if (!Files.exists(file)) {
            if (Files.exists(directory.resolve("raft"))) {
                throw new StorageException(
                        ErrorCode.CORRUPT,
                        "directory %s holds a log, but the file 'peer', which names its owner, is missing: restore it, or give an empty directory"
                                .formatted(directory));
            }
            return Optional.empty();
        }
        Matcher text = TEXT.matcher(String.join("\n", TextFile.read(file).lines()).strip() + "\n");
        if (!text.matches()) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "%s does not have the format '%s': start the version that wrote it"
                            .formatted(file, FORMAT));
        }
        try {
            return Optional.of(PeerConfig.of(text.group(1), text.group(2), directory));
        } catch (IllegalArgumentException e) {
            throw new StorageException(ErrorCode.CORRUPT, file + ": " + e.getMessage(), e);
        }
    }

    /** Returns the owner, with the list of peers from when its log was created. */
    PeerConfig owner() {
        return owner;
    }

    /**
     * Returns whether the directory was empty when it was opened, in the sense that it held no
     * votes or entries on which a group could have relied.
     */
    boolean wasEmpty() {
        return empty;
    }

    /** Returns whether the log may end in a torn write, because it was not closed cleanly. */
    boolean mayBeTorn() {
        return torn;
    }

    /** Records that the log was checked and is about to be written. */
    void openedLog() throws IOException {
        DurableFile.replace(directory.resolve(RUNNING), "");
    }

    /** Records a clean shutdown. */
    void closedLog() throws IOException {
        Files.deleteIfExists(directory.resolve(RUNNING));
    }

    /** Records that the peer is a member, so that a restart keeps its log. */
    void markJoined() throws IOException {
        PrivateFiles.closeDirectory(directory, OWN_ENTRY); // the log and the tables exist now
        Files.delete(directory.resolve(NEW));
        DurableFile.syncNames(directory);
    }

    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
