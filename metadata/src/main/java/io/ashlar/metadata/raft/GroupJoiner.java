package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins a peer with an empty directory to its group. The peer may have been a member before, on a
 * disk that is now lost. In that case it has cast votes and acknowledged entries that it no longer
 * remembers, so it must not vote until a leader has brought it up to date.
 *
 * <p>If the group has a leader, the peer joins in three steps:
 *
 * <ol>
 *   <li>The leader removes the peer from the group, and so stops relying on the lost disk.
 *   <li>The peer opens an empty log, as a non-voting peer.
 *   <li>The leader sends it the log or a snapshot, and adds it to the group.
 * </ol>
 *
 * <p>If all other peers are empty too, the group has never existed, and they form it together. In
 * any other case the peer waits. This class polls the other peers on its own thread until the peer
 * has joined. Its {@link JoinPolicy} may make it wait as a standby.
 */
final class GroupJoiner implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(GroupJoiner.class);
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The further pause while a peer waits for a second standby, which may be down for days. */
    private static final long STANDBY_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final PeerConfig config;
    private final JoinPolicy policy;
    private final PeerDirectory directory;
    private final RaftServer server;
    private final Halt halt;
    private final Runnable admitted;
    private final GroupAdminClient admin;
    private final RaftPeer self;
    private final Thread thread;
    private volatile boolean closed;
    private volatile boolean joined;
    private boolean logOpen;
    private String lastLogged = "";
    private String lastMissing = "";

    /**
     * Starts the thread that joins the group.
     *
     * @param server a running Ratis server that has no group yet
     * @param admitted the callback that runs once, when this peer has become a member
     */
    GroupJoiner(
            PeerConfig config,
            JoinPolicy policy,
            PeerDirectory directory,
            RaftServer server,
            Halt halt,
            Runnable admitted) {
        this.config = config;
        this.policy = policy;
        this.directory = directory;
        this.server = server;
        this.halt = halt;
        this.admitted = admitted;
        this.admin = GroupAdminClient.ofPeer(config.tls());
        this.self = Group.peer(config.self().address());
        this.thread =
                Thread.ofPlatform().name(config.id() + "-admission").daemon().start(this::run);
    }

    private void run() {
        try {
            while (!closed) {
                if (tryToJoin()) {
                    admitted.run();
                    joined = true;
                    return;
                }
                LockSupport.parkNanos(POLL_INTERVAL_NANOS);
            }
        } catch (IOException | RuntimeException e) {
            if (!closed) {
                halt.now("metadata peer " + config.id() + " cannot initialize its log", e);
            }
        }
    }

    /** Takes the next possible step, and returns whether this peer is now a member. */
    private boolean tryToJoin() throws IOException {
        if (server.getLifeCycleState().isClosingOrClosed()) {
            throw new IOException("closed by Ratis");
        }
        if (logOpen && isMember(server.getDivision(Group.ID))) {
            directory.markJoined();
            logOnce("is up to date and a member of the group");
            return true;
        }
        if (policy.isIdle()) {
            logOnce("is a standby, and joins the group when it is needed");
            return false;
        }
        Map<HostPort, GroupInfo> infos = admin.ask(policy.others());
        Optional<GroupInfo.Member> leader = GroupAdminClient.leader(infos);
        if (leader.isPresent()) {
            joinThrough(leader.get(), infos);
        } else if (!policy.mayForm()) {
            logOnce("has an empty disk and waits for the group to have a leader");
        } else if (infos.values().stream().allMatch(GroupInfo.Empty.class::isInstance)) {
            logOnce("forms a new group: all peers have empty directories");
            // Mark the directory as joined first: once this peer may have voted, a restart must not
            // wipe the directory.
            directory.markJoined();
            open(Group.of(config.peers().stream().map(PeerAddress::address).toList()));
            return true;
        } else {
            String missing = missing(infos);
            if (missing.equals(lastMissing)) { // seen twice in a row, so not just a slow reply
                logOnce("has an empty disk and waits for " + missing);
            }
            lastMissing = missing;
        }
        return false;
    }

    private static String missing(Map<HostPort, GroupInfo> infos) {
        return infos.values().stream().anyMatch(GroupInfo.Member.class::isInstance)
                ? "the group to have a leader"
                : infos.entrySet().stream()
                        .filter(e -> e.getValue() instanceof GroupInfo.Unavailable)
                        .map(e -> e.getKey() + tlsProblem((GroupInfo.Unavailable) e.getValue()))
                        .sorted()
                        .collect(
                                Collectors.joining(
                                        ", ",
                                        "",
                                        ": the first start of a group needs all of its peers"));
    }

    private static String tlsProblem(GroupInfo.Unavailable unavailable) {
        return unavailable.role() == PeerState.Role.REFUSING ? " (" + unavailable.why() + ")" : "";
    }

    private void joinThrough(GroupInfo.Member leader, Map<HostPort, GroupInfo> infos)
            throws IOException {
        List<RaftPeer> without =
                leader.peers().stream().filter(peer -> !isSelf(peer.getId())).toList();
        boolean listed = without.size() < leader.peers().size();
        if (listed && !logOpen && leader.hears().contains(self.getId())) {
            // The leader hears either this peer's previous process, or the original of which this
            // peer is a duplicate (see PeerWatchdog).
            logOnce(
                    "has an empty disk, and waits because the leader still gets responses from a peer at its address");
        } else if (listed && !logOpen) {
            logOnce(
                    "has an empty disk, and asks the leader to remove its previous "
                            + "membership");
            change(leader, without);
        } else if (!logOpen) {
            open(RaftGroup.valueOf(Group.ID));
            logOpen = true;
        } else if (!listed) {
            List<HostPort> added =
                    policy.additions(without.stream().map(Group::address).toList(), infos);
            if (added.isEmpty()) {
                LockSupport.parkNanos(STANDBY_PAUSE_NANOS);
                return;
            }
            logOnce("has an empty log, and asks the leader to add it and bring it up " + "to date");
            change(
                    leader,
                    Stream.concat(without.stream(), added.stream().map(Group::peer)).toList());
        }
    }

    private boolean isSelf(RaftPeerId id) {
        return id.equals(self.getId());
    }

    private void change(GroupInfo.Member leader, List<RaftPeer> wanted) {
        try {
            admin.change(leader, wanted);
        } catch (IOException e) {
            // Still in progress, or superseded. The next poll shows the outcome.
            LOG.debug("{}: the membership change has not completed", config.id(), e);
        }
    }

    /** Opens the log. The peer has a vote only if {@code group} lists it. */
    private void open(RaftGroup group) throws IOException {
        RaftClientReply reply =
                server.groupManagement(
                        GroupManagementRequest.newAdd(
                                ClientId.randomId(),
                                server.getId(),
                                CallId.getAndIncrement(),
                                group,
                                false));
        if (!reply.isSuccess()) {
            throw new IOException("cannot open the log", reply.getException());
        }
    }

    /**
     * Returns whether this peer is a member. Only a committed configuration counts, because an
     * uncommitted one may still be undone.
     */
    private boolean isMember(Division division) {
        var configuration = division.getRaftConf();
        return configuration.getCurrentPeers().stream().anyMatch(peer -> isSelf(peer.getId()))
                && division.getRaftLog().getLastCommittedIndex()
                        >= configuration.getLogEntryIndex();
    }

    boolean hasJoined() {
        return joined;
    }

    private void logOnce(String what) {
        if (!lastLogged.equals(what)) {
            lastLogged = what;
            LOG.info("metadata peer {} {}", config.id(), what);
        }
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
