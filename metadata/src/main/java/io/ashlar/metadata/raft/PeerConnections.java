package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.leader.PeerAddressWatch;
import io.ashlar.metadata.raft.leader.PeerAddressWatch.Contact;
import io.ashlar.metadata.raft.leader.PeerReconnect;
import io.ashlar.metadata.raft.leader.ProcessProbe;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Ratis' connections to peers that have restarted ({@link PeerReconnect}) or moved ({@link
 * PeerAddressWatch}). It has its own thread, because a DNS lookup may block for seconds.
 */
final class PeerConnections implements PeerAddressWatch.Network, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerConnections.class);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration LEADERLESS_POLL_INTERVAL = Duration.ofMillis(250);

    /** A new leader reports an age of 1 s for a follower that has never answered. */
    private static final long SILENT_MILLIS = 900;

    private final RaftServer server;
    private final Supplier<Optional<DivisionInfo>> division;
    private final Supplier<List<HostPort>> others;
    private final Thread thread;
    private volatile boolean closed;

    /** Starts the thread. */
    PeerConnections(
            String id,
            RaftServer server,
            Supplier<Optional<DivisionInfo>> division,
            Supplier<List<HostPort>> others) {
        this.server = server;
        this.division = division;
        this.others = others;
        this.thread = Thread.ofPlatform().name(id + "-connections").daemon().start(this::run);
    }

    private void run() {
        PeerReconnect restarts =
                new PeerReconnect(others, this::hasLeader, this::listens, this::reconnect);
        PeerAddressWatch moves = new PeerAddressWatch(this);
        while (!closed) {
            Duration pause = LEADERLESS_POLL_INTERVAL;
            try {
                moves.poll(others.get(), System.nanoTime());
                restarts.poll();
                pause = hasLeader() ? POLL_INTERVAL : pause;
            } catch (RuntimeException | Error e) { // rethrowing would end the thread
                LOG.error("probing the other peers failed", e);
            }
            LockSupport.parkNanos(pause.toNanos());
        }
    }

    private boolean hasLeader() {
        return division.get().filter(info -> info.getLeaderId() != null).isPresent();
    }

    /** Returns the lowest address, because DNS servers rotate the addresses of a name. */
    @Override
    public Optional<InetAddress> resolve(HostPort peer) {
        try {
            return Arrays.stream(InetAddress.getAllByName(peer.host()))
                    .min(Comparator.comparing(InetAddress::getHostAddress));
        } catch (UnknownHostException e) {
            LOG.trace("{} does not resolve", peer, e);
            return Optional.empty();
        }
    }

    @Override
    public boolean listens(HostPort peer) {
        return ProcessProbe.listens(peer);
    }

    @Override
    public Contact contact(HostPort peer) {
        Optional<DivisionInfo> leader = division.get().filter(DivisionInfo::isLeader);
        if (leader.isEmpty()) {
            return hasLeader() ? Contact.UNUSED : Contact.SILENT;
        }
        RaftPeerId id = Group.peerId(peer);
        return leader.get().getRoleInfoProto().getLeaderInfo().getFollowerInfoList().stream()
                        .filter(follower -> id.equals(RaftPeerId.valueOf(follower.getId().getId())))
                        .anyMatch(follower -> follower.getLastRpcElapsedTimeMs() < SILENT_MILLIS)
                ? Contact.ANSWERS
                : Contact.SILENT;
    }

    @Override
    public void reconnect(HostPort peer) {
        if (!closed) {
            disconnect(server, peer);
        }
    }

    /**
     * Closes the connection to a peer; Ratis opens a new one for its next request. Ratis waits 6 s
     * for the streams of the old connection to end, which they never do if their packets are
     * dropped. On an interrupted thread, it cancels them at once.
     */
    static void disconnect(RaftServer server, HostPort peer) {
        Thread.currentThread().interrupt();
        try {
            server.getServerRpc()
                    .handleException(
                            Group.peerId(peer), new IOException("restarted or moved"), true);
        } finally {
            boolean _ = Thread.interrupted();
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
