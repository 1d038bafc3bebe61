package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.storage.KnownCommits;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this metadata peer is a duplicate of a running one, for example on a cloned virtual
 * machine, and halts it. A process is a duplicate if no leader has ever contacted it, although the
 * other peers get responses from its address. In that case another process must be answering there.
 * The watchdog also saves the other peers' commit indexes ({@link KnownCommits}) to disk. It runs
 * once a second on its own thread.
 */
final class PeerWatchdog implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PeerWatchdog.class);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The number of consecutive checks that must indicate a duplicate. A single one may be caused
     * by a delayed message of this peer's previous process.
     */
    private static final int SIGHTINGS = 3;

    private final PeerConfig config;
    private final JoinPolicy policy;
    private final RaftServer server;
    private final KnownCommits commits;
    private final BooleanSupplier reached;
    private final Halt halt;
    private final Thread thread;
    private volatile boolean closed;
    private boolean saveFailed;

    /**
     * Starts the thread.
     *
     * @param reached whether a leader has reached this process
     */
    PeerWatchdog(
            PeerConfig config,
            JoinPolicy policy,
            RaftServer server,
            KnownCommits commits,
            BooleanSupplier reached,
            Halt halt) {
        this.config = config;
        this.policy = policy;
        this.server = server;
        this.commits = commits;
        this.reached = reached;
        this.halt = halt;
        this.thread = Thread.ofPlatform().name(config.id() + "-watch").daemon().start(this::run);
    }

    private void run() {
        boolean original = false;
        int sightings = 0;
        // Wait first: after a normal start, a leader contacts this peer within this delay, so the
        // other peers need not be queried.
        LockSupport.parkNanos(PERIOD_NANOS);
        while (!closed) {
            LockSupport.parkNanos(PERIOD_NANOS);
            saveUnlessClosed();
            original = original || isOriginal();
            sightings = !original && !closed && isHeardByOthers() ? sightings + 1 : 0;
            if (sightings == SIGHTINGS && !isOriginal() && !closed) {
                refuse();
                return;
            }
        }
    }

    private boolean isOriginal() {
        return reached.getAsBoolean()
                || Group.division(server).filter(d -> d.getInfo().isLeader()).isPresent();
    }

    private boolean isHeardByOthers() {
        HostPort address = config.self().address();
        RaftPeerId self = Group.peerId(address);
        return !policy.isIdle()
                && GroupAdminClient.ofPeer(config.tls()).ask(policy.others()).values().stream()
                        .anyMatch(peerInfo ->
                                peerInfo instanceof GroupInfo.Member m && m.hears().contains(self));
    }

    private void refuse() {
        String reason =
                "another process runs as metadata peer %s: the group talks to that one. If this machine is a clone, do not start the peer here, or give it a new id, its own address and an empty directory"
                        .formatted(config.self());
        halt.now(reason, new StorageException(ErrorCode.IN_USE, "duplicate metadata peer"));
    }

    private synchronized void saveUnlessClosed() {
        if (closed) {
            return;
        }
        try {
            Group.division(server).ifPresent(commits::update);
            commits.save();
            saveFailed = false;
        } catch (IOException e) {
            if (!saveFailed) {
                LOG.warn(
                        "{}: cannot save the other peers' commit indexes: {}",
                        config.id(),
                        Reason.of(e));
            }
            saveFailed = true;
        }
    }

    /** Saves the commit indexes a last time. Nothing is written to the directory afterwards. */
    @Override
    public synchronized void close() {
        saveUnlessClosed();
        closed = true;
        LockSupport.unpark(thread);
    }
}
