package io.ashlar.metadata.raft.leader;

import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has another peer lead while this one's disk is slow. A leader commits nothing that is not on its
 * own disk, however many others have it, and nothing that it has not applied is answered. For one
 * thread; time is passed in, as nanoseconds of any monotonic clock.
 */
public final class SlowLeaderTransfer {

    private static final Logger LOG = LoggerFactory.getLogger(SlowLeaderTransfer.class);

    /** So long an entry may take from one step to the next. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Where all disks are slow, leadership is not to go in circles. */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Changes wait while leadership is handed over. */
    private static final long HANDOVER_MILLIS = 1000;

    private final String peer;
    private final ClientId self = ClientId.randomId();
    private final LogLagDetector writing = new LogLagDetector(STALL_NANOS);
    private final LogLagDetector applying = new LogLagDetector(STALL_NANOS);
    private long tried;

    private record Follower(RaftPeerProto peer, long matchIndex) {}

    /**
     * Hands nothing over yet.
     *
     * @param peer this one's name, for its log
     */
    public SlowLeaderTransfer(String peer) {
        this.peer = peer;
    }

    /** This peer begins to lead. */
    public void restart(long now) {
        tried = now;
    }

    /** Hands leadership over, if that helps; to be called every now and then while it leads. */
    public void poll(RaftServer server, RaftServer.Division division, long now) {
        RaftLog log = division.getRaftLog();
        long written = log.getFlushIndex();
        boolean writesLate = writing.isLate(log.getNextIndex() - 1, written, now);
        boolean appliesLate =
                applying.isLate(
                        log.getLastCommittedIndex(), division.getInfo().getLastAppliedIndex(), now);
        if ((!writesLate && !appliesLate) || now - tried < MIN_INTERVAL_NANOS) {
            return;
        }
        Optional<Follower> next =
                mostUpToDate(division.getInfo())
                        .filter(f -> f.matchIndex > written - (writesLate ? 0 : 1));
        if (next.isEmpty()) {
            return;
        }
        tried = now;
        LOG.warn(
                "{}: its disk is slow, so it transfers leadership to the peer at {}",
                peer,
                next.get().peer.getAddress());
        TransferLeadershipRequest request =
                new TransferLeadershipRequest(
                        self,
                        server.getId(),
                        Group.ID,
                        now,
                        RaftPeerId.valueOf(next.get().peer.getId()),
                        HANDOVER_MILLIS);
        // Beside the caller: Ratis holds a lock while there is no room for entries to be written.
        Thread.startVirtualThread(() -> handOver(server, request));
    }

    private static void handOver(RaftServer server, TransferLeadershipRequest request) {
        try {
            var _ =
                    server.transferLeadershipAsync(request)
                            .whenComplete((reply, e) -> LOG.debug("{}: {}", request, reply, e));
        } catch (IOException e) {
            LOG.debug("{} failed", request, e);
        }
    }

    /** The one that has most of the log on its disk. */
    private static Optional<Follower> mostUpToDate(DivisionInfo info) {
        List<ServerRpcProto> followers =
                info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        long[] matchIndex = info.getFollowerMatchIndices(); // in the same order
        Optional<Follower> mostUpToDate = Optional.empty();
        for (int i = 0;
                matchIndex != null && i < Math.min(matchIndex.length, followers.size());
                i++) {
            if (mostUpToDate.isEmpty() || matchIndex[i] > mostUpToDate.get().matchIndex) {
                mostUpToDate = Optional.of(new Follower(followers.get(i).getId(), matchIndex[i]));
            }
        }
        return mostUpToDate;
    }
}
