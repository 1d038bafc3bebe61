package io.ashlar.metadata.raft.leader;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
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
 * Transfers leadership away from a peer whose disk is slow, or whose machine is impaired. Such a
 * leader slows every change. It commits an entry only once the entry is on its own disk, however
 * many followers already have it. It also replies to the client only after it has applied the
 * entry. Not thread-safe. The caller supplies the time, as nanoseconds of a monotonic clock.
 */
public final class SlowLeaderTransfer {

    private static final Logger LOG = LoggerFactory.getLogger(SlowLeaderTransfer.class);

    /** How long an entry may wait to be written, or to be applied. */
    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The minimum time between two transfers, so that leadership does not keep moving when all
     * disks are slow.
     */
    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The timeout of a transfer. It is short, because all changes wait during a transfer. */
    private static final long HANDOVER_MILLIS = 1000;

    private final String peer;
    private final HostPort address;
    private final ClientId self = ClientId.randomId();
    private final LogLagDetector writing = new LogLagDetector(STALL_NANOS);
    private final LogLagDetector applying = new LogLagDetector(STALL_NANOS);
    private final SlowPeers slowPeers = new SlowPeers();
    private long tried;

    private record Follower(RaftPeerProto peer, long matchIndex) {

        HostPort address() {
            return HostPort.parse(peer.getAddress());
        }
    }

    /** Creates an instance; {@code peer} is this peer's name, for log lines. */
    public SlowLeaderTransfer(String peer, HostPort address) {
        this.peer = peer;
        this.address = address;
    }

    /** Called when this peer becomes the leader. */
    public void restart(long now) {
        tried = now;
        slowPeers.restart();
    }

    /** Returns the peers, including this one, that store log entries much later than the others. */
    public Set<HostPort> slowPeers() {
        return slowPeers.slow();
    }

    /**
     * Starts a transfer if one would help. The leader calls this periodically.
     *
     * @param impaired whether a peer's address is that of an impaired machine
     */
    public void poll(
            RaftServer server,
            RaftServer.Division division,
            Predicate<HostPort> impaired,
            long now) {
        RaftLog log = division.getRaftLog();
        long written = log.getFlushIndex();
        List<Follower> followers = followers(division.getInfo());
        Map<HostPort, Long> stored = new HashMap<>(Map.of(address, written));
        followers.forEach(follower -> stored.put(follower.address(), follower.matchIndex));
        slowPeers.poll(log.getNextIndex() - 1, stored, now);
        Predicate<HostPort> avoided = impaired.or(slowPeers.slow()::contains);
        boolean writesLate = writing.isLate(log.getNextIndex() - 1, written, now);
        boolean appliesLate =
                applying.isLate(
                        log.getLastCommittedIndex(), division.getInfo().getLastAppliedIndex(), now);
        boolean stalls = writesLate || appliesLate;
        if (!(stalls || avoided.test(address)) || now - tried < MIN_INTERVAL_NANOS) {
            return;
        }
        Optional<Follower> next =
                followers.stream()
                        .filter(f -> stalls || !avoided.test(f.address()))
                        .max(Comparator.comparingLong(Follower::matchIndex))
                        .filter(f -> f.matchIndex > written - (writesLate ? 0 : 1));
        if (next.isEmpty()) {
            return;
        }
        tried = now;
        LOG.warn(
                "{}: {}, so it transfers leadership to the peer at {}",
                peer,
                impaired.test(address) ? "its machine is impaired" : "its disk is slow",
                next.get().peer.getAddress());
        TransferLeadershipRequest request =
                new TransferLeadershipRequest(
                        self,
                        server.getId(),
                        Group.ID,
                        now,
                        RaftPeerId.valueOf(next.get().peer.getId()),
                        HANDOVER_MILLIS);
        // Use another thread, because the transfer needs a lock that Ratis holds for as long as its
        // write queue is full.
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

    /** Returns the followers that have answered lately. */
    private static List<Follower> followers(DivisionInfo info) {
        List<ServerRpcProto> all = info.getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        long[] matchIndex = info.getFollowerMatchIndices(); // in the same order
        List<Follower> followers = new ArrayList<>();
        for (int i = 0; matchIndex != null && i < Math.min(matchIndex.length, all.size()); i++) {
            if (all.get(i).getLastRpcElapsedTimeMs() < GroupEventLogger.GRACE_PERIOD.toMillis()) {
                followers.add(new Follower(all.get(i).getId(), matchIndex[i]));
            }
        }
        return followers;
    }
}
