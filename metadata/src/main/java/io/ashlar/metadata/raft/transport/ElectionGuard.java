package io.ashlar.metadata.raft.transport;

import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.RaftServerRpc;
import org.jspecify.annotations.Nullable;

/**
 * Adds two election rules that Ratis lacks. Thread-safe.
 *
 * <ul>
 *   <li>This peer delays its vote until the old leader can no longer answer reads. After the last
 *       request that it received from that leader, it waits slightly longer than a {@link
 *       ReadLease} lasts.
 *   <li>Peers whose disks were rolled back ({@link RolledBackPeers}) are kept out of elections.
 * </ul>
 */
public final class ElectionGuard {

    private static final String KEY = ElectionGuard.class.getName();

    /** The length of the lease, plus a margin for clock rates that are off by up to 1 %. */
    private static final Duration VOTE_DELAY = ReadLease.LENGTH.multipliedBy(102).dividedBy(100);

    private final ReadLease lease;
    private final RolledBackPeers rolledBack;
    private final FollowerProgress progress = new FollowerProgress();

    /**
     * When a leader's last append request arrived. It is initialized to the start time, because the
     * previous process may have replied to a leader just before that.
     */
    private volatile long lastAppend = System.nanoTime();

    private volatile boolean reached;
    private volatile boolean checkedSelf;

    public ElectionGuard(ReadLease lease, RolledBackPeers rolledBack) {
        this.lease = lease;
        this.rolledBack = rolledBack;
    }

    /** Adds this guard to the parameters that Ratis passes to the transport factory. */
    public Parameters into(Parameters parameters) {
        parameters.put(KEY, this, ElectionGuard.class);
        return parameters;
    }

    public static Optional<ElectionGuard> in(@Nullable Parameters parameters) {
        return Optional.ofNullable(parameters).map(all -> all.get(KEY, ElectionGuard.class));
    }

    public ReadLease lease() {
        return lease;
    }

    public RolledBackPeers rolledBack() {
        return rolledBack;
    }

    public FollowerProgress progress() {
        return progress;
    }

    /** Returns whether a leader has sent this process entries, a heartbeat or a snapshot. */
    public boolean isReached() {
        return reached;
    }

    /** Wraps the transport through which Ratis requests votes. */
    public GrpcServices around(GrpcServices transport, RaftServer server) {
        return Proxies.of(GrpcServices.class, new Outgoing(transport, server, rolledBack));
    }

    /** Unwraps a transport, because Ratis' log appenders cast it to its concrete class. */
    static RaftServerRpc unguarded(RaftServerRpc transport) {
        return Proxy.isProxyClass(transport.getClass())
                        && Proxy.getInvocationHandler(transport) instanceof Outgoing guarded
                ? guarded.transport
                : transport;
    }

    private record Outgoing(GrpcServices transport, RaftServer server, RolledBackPeers rolledBack)
            implements InvocationHandler {
        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            return method.getName().equals("requestVote")
                    ? rolledBack.requestVote(
                            server.getDivision(Group.ID),
                            transport,
                            (RequestVoteRequestProto) arguments[0])
                    : Proxies.forward(transport, method, arguments);
        }
    }

    /** Wraps the server, to intercept incoming requests. */
    public RaftServer around(RaftServer server) {
        return Proxies.of(
                RaftServer.class, (_, method, arguments) -> incoming(server, method, arguments));
    }

    private Object incoming(RaftServer server, Method method, Object[] arguments) throws Throwable {
        switch (method.getName()) {
            case "requestVote" -> {
                return vote(server, (RequestVoteRequestProto) arguments[0]);
            }
            case "appendEntries", "appendEntriesAsync" ->
                    append(server, (AppendEntriesRequestProto) arguments[0]);
            case "installSnapshot" -> reached = true;
            case "transferLeadership", "transferLeadershipAsync" -> lease.suspend();
            default -> {}
        }
        return Proxies.forward(server, method, arguments);
    }

    private void append(RaftServer server, AppendEntriesRequestProto request) throws IOException {
        lastAppend = System.nanoTime();
        reached = true;
        if (!server.getGroupIds().iterator().hasNext()) {
            return;
        }
        Division division = server.getDivision(Group.ID);
        if (!division.getInfo().getLifeCycleState().isRunning()) {
            return;
        }
        if (!checkedSelf) {
            checkedSelf = true;
            rolledBack.checkSelf(division, request);
        }
        progress.heard(committed(request), division.getInfo().getLastAppliedIndex(), lastAppend);
    }

    /** Returns the group's commit index. Ratis caps {@code leaderCommit} at the entries sent. */
    private static long committed(AppendEntriesRequestProto request) {
        long committed = request.getLeaderCommit();
        for (CommitInfoProto peer : request.getCommitInfosList()) {
            committed = Math.max(committed, peer.getCommitIndex());
        }
        return committed;
    }

    /**
     * Handles a vote request, and delays a granted vote until the old leader's lease has expired.
     * Ratis itself protects a live leader only in the pre-vote, and not at all after a restart. In
     * an ordinary election the delay has already passed.
     */
    private RequestVoteReplyProto vote(RaftServer server, RequestVoteRequestProto request)
            throws IOException {
        Division division = server.getDivision(Group.ID);
        if (isCloneOfLeader(division, request) || rolledBack.isCandidate(division, request)) {
            return rejection(division, request);
        }
        RequestVoteReplyProto reply = server.requestVote(request);
        if (!request.getPreVote() && reply.getServerReply().getSuccess()) {
            // Having voted, this peer rejects the old leader, so that leader cannot renew its lease
            // during the delay.
            try {
                TimeUnit.NANOSECONDS.sleep(voteDelayLeftNanos());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("stopped before the vote was sent");
            }
        }
        return reply;
    }

    /**
     * Returns whether a pre-vote request comes from a duplicate of the current leader. Ratis would
     * grant it, but a leader that is still active never asks for a pre-vote.
     */
    private boolean isCloneOfLeader(Division division, RequestVoteRequestProto request) {
        RaftPeerId candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        return request.getPreVote()
                && candidate.equals(division.getInfo().getLeaderId())
                && voteDelayLeftNanos() > 0;
    }

    private static RequestVoteReplyProto rejection(
            Division division, RequestVoteRequestProto request) {
        RaftRpcRequestProto call = request.getServerRequest();
        RequestVoteReplyProto.Builder reply =
                RequestVoteReplyProto.newBuilder()
                        .setServerReply(
                                RaftRpcReplyProto.newBuilder()
                                        .setRequestorId(call.getRequestorId())
                                        .setReplyId(call.getReplyId())
                                        .setRaftGroupId(call.getRaftGroupId())
                                        .setCallId(call.getCallId()))
                        .setTerm(division.getInfo().getCurrentTerm());
        Optional.ofNullable(division.getRaftLog().getLastEntryTermIndex())
                .ifPresent(last -> reply.setLastEntry(last.toProto()));
        return reply.build();
    }

    private long voteDelayLeftNanos() {
        return lastAppend + VOTE_DELAY.toNanos() - System.nanoTime();
    }
}
