package io.ashlar.metadata.raft.storage;

import static java.util.stream.Collectors.joining;

import io.ashlar.common.file.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the highest commit index that each other peer has reported, in order to detect a peer
 * whose disk was rolled back. Followers learn these indexes from the leader, which includes them in
 * every request. A peer commits only entries that are on its disk, and never truncates them. So if
 * its log ends before its recorded commit index, it has been rolled back. Thread-safe.
 */
public final class KnownCommits {

    /** The file in the peer's directory. Each line has a Raft id and an index. */
    public static final String FILE = "commits";

    private static final Logger LOG = LoggerFactory.getLogger(KnownCommits.class);
    private static final Pattern LINE = Pattern.compile("(\\w+) (\\d{1,18})");

    private final Path file;
    private final Map<String, Long> indexes = new TreeMap<>();
    private final Object saving = new Object();
    private String saved;

    /** Reads the file, if it exists. */
    public KnownCommits(Path directory) throws IOException {
        this.file = directory.resolve(FILE);
        if (Files.exists(file)) {
            for (String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1)) {
                Matcher fields = LINE.matcher(line);
                if (fields.matches()) {
                    indexes.put(fields.group(1), Long.parseLong(fields.group(2)));
                } else {
                    LOG.warn("{} has a damaged line, which is ignored", file);
                }
            }
        }
        this.saved = text(UnaryOperator.identity());
    }

    /** Merges the indexes that Ratis has in memory, and forgets peers that have left the group. */
    public synchronized void update(Division division) {
        if (!division.getInfo().getLifeCycleState().isRunning()) {
            return; // its log may not be open
        }
        for (CommitInfoProto info : division.getCommitInfos()) {
            RaftPeerId peer = RaftPeerId.valueOf(info.getServer().getId());
            if (!peer.equals(division.getId()) && info.getCommitIndex() >= 0) {
                indexes.merge(peer.toString(), info.getCommitIndex(), Math::max);
            }
        }
        // The members are unknown until the log is read, and while a leader fills an empty log.
        if (division.getInfo().getLeaderId() != null) {
            indexes.keySet()
                    .removeIf(id -> division.getRaftConf().getPeer(RaftPeerId.valueOf(id)) == null);
        }
    }

    /** Returns the index that the given peer's log must reach. */
    public synchronized long of(RaftPeerId peer) {
        return indexes.getOrDefault(peer.toString(), RaftLog.INVALID_LOG_INDEX);
    }

    /** Writes the file if it has changed, without holding the lock that elections need. */
    public void save() throws IOException {
        synchronized (saving) {
            String text = text(UnaryOperator.identity());
            if (!text.equals(saved)) {
                DurableFile.replace(file, text);
                saved = text;
            }
        }
    }

    /** Returns the file's content, with the peers' ids mapped by {@code rename}. */
    public synchronized String text(UnaryOperator<String> rename) {
        return indexes.entrySet().stream()
                .map(peer -> rename.apply(peer.getKey()) + " " + peer.getValue() + "\n")
                .collect(joining());
    }
}
