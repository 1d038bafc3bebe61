package io.ashlar.metadata.raft.transport;

import io.ashlar.metadata.raft.storage.KnownCommits;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps rolled-back peers out of elections. A peer was rolled back if its log ends before the
 * {@link KnownCommits commit index} that it reported earlier. It may have lost entries for which it
 * was part of the majority, so its vote could elect a leader that lacks them. Thread-safe.
 */
public final class RolledBackPeers {

    private static final Logger LOG = LoggerFactory.getLogger(RolledBackPeers.class);

    /**
     * How long to wait for the votes of all other peers. This is less than the shortest election
     * timeout.
     */
    private static final long UNANIMITY_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private record Round(long term, boolean preVote) {}

    private final String self;
    private final KnownCommits commits;
    private final Set<RaftPeerId> found = ConcurrentHashMap.newKeySet();
    private final Map<RaftPeerId, Round> granted = new HashMap<>();

    /** Creates an instance; {@code self} is this peer's name, for log lines. */
    public RolledBackPeers(String self, KnownCommits commits) {
        this.self = self;
        this.commits = commits;
    }

    /** Returns the peers that were found to be rolled back in their last election. */
    public Set<RaftPeerId> found() {
        return Set.copyOf(found);
    }

    /** Returns whether the candidate was rolled back, and so must get no vote. */
    boolean isCandidate(Division division, RequestVoteRequestProto request) {
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        commits.update(division);
        return isRolledBack(
                division,
                candidate,
                request.getCandidateLastEntry().getIndex(),
                commits.of(candidate));
    }

    /**
     * Asks a peer for its vote. A rolled-back peer's vote counts only if all peers vote for this
     * candidate, because then no peer's log is more up to date than the candidate's.
     */
    RequestVoteReplyProto requestVote(
            Division division, RaftServerProtocol transport, RequestVoteRequestProto request)
            throws IOException {
        RaftPeerId voter = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
        Round round = new Round(request.getCandidateTerm(), request.getPreVote());
        commits.update(division);
        long known = commits.of(voter); // read first, so that the reply is at least as recent
        synchronized (this) {
            granted.remove(voter);
        }
        RequestVoteReplyProto reply = transport.requestVote(request);
        boolean rolledBack =
                (reply.hasLastEntry() || reply.getServerReply().getSuccess())
                        && isRolledBack(division, voter, reply.getLastEntry().getIndex(), known);
        if (!reply.getServerReply().getSuccess()) {
            return reply;
        }
        grant(voter, round);
        return !rolledBack || awaitUnanimity(division, round)
                ? reply
                : reply.toBuilder()
                        .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                        .build();
    }

    private synchronized void grant(RaftPeerId voter, Round round) {
        granted.put(voter, round);
        notifyAll();
    }

    private boolean awaitUnanimity(Division division, Round round) throws InterruptedIOException {
        Collection<RaftPeerId> others =
                division.getRaftConf().getAllPeers().stream()
                        .map(RaftPeer::getId)
                        .filter(id -> !id.equals(division.getId()))
                        .toList();
        long end = System.nanoTime() + UNANIMITY_NANOS;
        synchronized (this) {
            while (!others.stream().allMatch(id -> round.equals(granted.get(id)))) {
                long left = end - System.nanoTime();
                if (left <= 0) {
                    return false;
                }
                try {
                    TimeUnit.NANOSECONDS.timedWait(this, left);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new InterruptedIOException("the election is over");
                }
            }
            return true;
        }
    }

    private boolean isRolledBack(Division division, RaftPeerId id, long last, long known) {
        RaftPeer peer = division.getRaftConf().getPeer(id);
        if (last >= known || peer == null) {
            found.remove(id);
            return false;
        }
        if (found.add(id)) {
            LOG.warn(
                    "{}: the metadata peer at {} was rolled back (restored from a snapshot or copy?): its log ends at entry {}, but it had committed entry {}. Its vote does not count until a leader has brought it up to date. If no leader is elected, start all other peers; if they are lost, see 'ashlar metadata override'",
                    self,
                    peer.getAddress(),
                    last,
                    known);
        }
        return true;
    }

    /** Logs a warning if a leader's first request shows that this peer was rolled back. */
    void checkSelf(Division division, AppendEntriesRequestProto first) {
        long last =
                Math.max(
                        division.getRaftLog().getNextIndex() - 1,
                        division.getInfo().getLastAppliedIndex());
        for (CommitInfoProto info : first.getCommitInfosList()) {
            if (info.getServer().getId().equals(division.getId().toByteString())
                    && last >= 0
                    && last < info.getCommitIndex()) {
                LOG.warn(
                        "{}: its directory was rolled back (restored from a snapshot or copy?): the log ends at entry {}, but it had committed entry {}. The leader brings it up to date",
                        self,
                        last,
                        info.getCommitIndex());
            }
        }
    }
}
