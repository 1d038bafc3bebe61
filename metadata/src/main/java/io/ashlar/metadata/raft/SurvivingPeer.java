package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.metadata.raft.protocol.Generation;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.storage.CheckpointStorage;
import io.ashlar.metadata.raft.storage.Disk;
import io.ashlar.metadata.raft.storage.KnownCommits;
import io.ashlar.metadata.raft.storage.LogFiles;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.AtomicFileOutputStream;

/**
 * Recovers a metadata group that has permanently lost its majority, using the directory of one
 * surviving peer, which must be stopped. {@link #goOnAlone} turns that peer into a group of one,
 * which new peers can then join.
 */
public final class SurvivingPeer implements AutoCloseable {

    /** Ratis' file with the newest applied configuration. */
    static final String CONFIGURATION = "raft-meta.conf";

    /** Ratis' file with the term and the vote. */
    static final String TERM_AND_VOTE = "raft-meta";

    private final PeerDirectory directory;
    private final Path log;
    private final TermIndex end;

    private SurvivingPeer(PeerDirectory directory, Path log, TermIndex end) {
        this.directory = directory;
        this.log = log;
        this.end = end;
    }

    /**
     * Opens the directory and finds the end of its log, without changing the log.
     *
     * @throws StorageException {@code NOT_FOUND} if it has no log, {@code IN_USE} if the peer is
     *     running, {@code IO} or {@code CORRUPT} if the log cannot be read
     */
    public static SurvivingPeer open(Path directory) {
        PeerDirectory left = PeerDirectory.openExisting(directory);
        Path log = PeerDirectory.log(directory);
        try {
            return new SurvivingPeer(left, log, end(log));
        } catch (IOException | UncheckedIOException e) {
            left.close();
            throw StorageException.io("cannot read the log in " + log, e);
        }
    }

    private static TermIndex end(Path log) throws IOException {
        return Stream.concat(
                        CheckpointStorage.newest(log).stream(),
                        new LogFiles(log, Disk.REAL).end().stream())
                .max(Comparator.comparingLong(TermIndex::getIndex))
                .orElse(TermIndex.INITIAL_VALUE);
    }

    /** Returns the peer's id. */
    public String id() {
        return directory.owner().id();
    }

    /** Returns the peer's address. */
    public HostPort address() {
        return directory.owner().self().address();
    }

    /**
     * Returns the term of the last entry. Among several surviving peers, the one with the highest
     * term has the most recent log.
     */
    public long lastTerm() {
        return end.getTerm();
    }

    /** Returns the index of the last entry, which decides between survivors with equal terms. */
    public long lastIndex() {
        return end.getIndex();
    }

    /**
     * Makes the peer the only member of its group. At its next start it becomes the leader, with
     * its log up to the first damaged entry.
     *
     * @throws StorageException {@code IO} if the change cannot be written; it may then be repeated
     */
    public void goOnAlone() {
        goOnAlone(Instant.now());
    }

    /**
     * Makes the peer the only member of its group. The new generation of terms is derived from the
     * clock, so that it also exceeds any generation that storage servers have seen but this peer
     * has not.
     */
    void goOnAlone(Instant now) {
        try {
            new LogFiles(log, Disk.REAL).truncateAtDamage();
            // Clear the recorded commit indexes, because the other peers may have committed entries
            // that are discarded here.
            DurableFile.replace(directory.owner().directory().resolve(KnownCommits.FILE), "");
            long next = Generation.termAfter(Math.max(term(), end.getTerm()));
            elect(log, Math.max(next, Generation.termAt(now)), address());
        } catch (IOException e) {
            throw StorageException.io("cannot truncate the log in " + log, e);
        }
        writeSinglePeerConfiguration(log, end, address());
    }

    private long term() throws IOException {
        Path file = log.resolve("current").resolve(TERM_AND_VOTE);
        Matcher term =
                Pattern.compile("(?m)^term=(\\d{1,18})$")
                        .matcher(Files.exists(file) ? Files.readString(file) : "");
        return term.find() ? Long.parseLong(term.group(1)) : 0;
    }

    /** Writes the term and vote as if the peer had won an election in that term. */
    static void elect(Path log, long term, HostPort address) throws IOException {
        DurableFile.replace(
                log.resolve("current").resolve(TERM_AND_VOTE),
                "term=" + term + "\nvotedFor=" + Group.peerId(address) + "\n");
    }

    /** Writes a configuration with this peer as the only member, after the entry {@code end}. */
    static void writeSinglePeerConfiguration(Path log, TermIndex end, HostPort address) {
        RaftPeer self = Group.peer(address);
        // Ratis uses the configuration with the highest index. A new leader logs that configuration
        // again as the first entry of its term, so it will get the index that is used here.
        LogEntryProto entry =
                LogEntryProto.newBuilder()
                        .setTerm(end.getTerm())
                        .setIndex(end.getIndex() + 1)
                        .setConfigurationEntry(
                                RaftConfigurationProto.newBuilder()
                                        .addPeers(self.getRaftPeerProto()))
                        .build();
        File file = log.resolve("current").resolve(CONFIGURATION).toFile();
        try (OutputStream out = new AtomicFileOutputStream(file)) {
            entry.writeTo(out);
        } catch (IOException e) {
            throw StorageException.io("cannot write " + file, e);
        }
    }

    @Override
    public void close() {
        directory.close();
    }
}
