package io.ashlar.metadata.raft.transport;

import io.ashlar.common.error.Reason;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the leader's log and snapshots to one peer, and reports that peer's replies to the
 * {@link ReadLease}.
 *
 * <p>It also keeps a joining peer from getting a vote before it has the log. Ratis runs one
 * appender for each peer, and checks only the running appenders to decide whether joining peers
 * have caught up. If the appender for a peer with an empty log had failed, Ratis would skip the
 * check and give that peer a vote. This appender therefore catches its own failure, and keeps
 * reporting that it is running. Ratis then sees no progress, the membership change fails, and the
 * new peer requests it again.
 */
public class GuardedLogAppender extends GrpcLogAppender implements ReadLease.Follower {

    private static final Logger LOG = LoggerFactory.getLogger(GuardedLogAppender.class);

    private final ReadLease lease;
    private final AtomicLong lostFrom = new AtomicLong(-1);
    private final AtomicBoolean heartbeatAccepted = new AtomicBoolean();
    private final FollowerReplies replies = new FollowerReplies();

    public GuardedLogAppender(
            RaftServer.Division server,
            LeaderState leader,
            FollowerInfo follower,
            ReadLease lease) {
        super(server, observed(leader), follower);
        this.lease = lease;
        if (isMember(server, follower)) {
            markCaughtUp(follower);
        }
    }

    /** Passes each reply of a follower to its appender, for which Ratis has no hook. */
    private static LeaderState observed(LeaderState leader) {
        return Proxies.of(
                LeaderState.class,
                (_, method, arguments) -> {
                    if (method.getName().equals("onAppendEntriesReply")) {
                        ((GuardedLogAppender) arguments[0])
                                .received((AppendEntriesReplyProto) arguments[1]);
                    }
                    return Proxies.forward(leader, method, arguments);
                });
    }

    /**
     * When Ratis replaces a member's failed appender, it treats that member as a joining peer for
     * the rest of the term. It would ignore the member's higher term, which keeps that member out
     * of the group, and stop its appender when another peer fails to join. Ratis has no public
     * method to correct this.
     */
    private static void markCaughtUp(FollowerInfo follower) {
        try {
            Method catchUp = follower.getClass().getDeclaredMethod("catchUp");
            catchUp.setAccessible(true);
            catchUp.invoke(follower);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Ratis has no FollowerInfoImpl.catchUp", e);
        }
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(
            long callId, boolean heartbeat) throws RaftLogIOException {
        AppendEntriesRequestProto request = super.newAppendEntriesRequest(callId, heartbeat);
        if (request != null) {
            replies.sending(request, getFollower().getMatchIndex(), System.nanoTime());
        }
        return request;
    }

    private void received(AppendEntriesReplyProto reply) {
        replies.received(reply);
        lease.accepted();
        if (replies.showsLoss(reply)) {
            lostFrom.set(reply.getNextIndex());
        }
        if (reply.getIsHearbeat() && reply.getResult() == AppendResult.SUCCESS) {
            heartbeatAccepted.set(true);
        }
    }

    /**
     * Lowers the follower's match index if it has lost entries, so that they are sent again. Ratis
     * never lowers a match index. It would keep counting the lost entries as replicated, and resend
     * them only together with the next new entry.
     */
    private void resendLostEntries() {
        long next = lostFrom.getAndSet(-1);
        FollowerInfo follower = getFollower();
        if (next >= 0 && next <= follower.getMatchIndex()) {
            LOG.warn(
                    "the metadata peer at {} was rolled back (restored from a snapshot or copy?): it had acknowledged entry {}, and now lacks entry {}. It is brought up to date",
                    follower.getPeer().getAddress(),
                    follower.getMatchIndex(),
                    next);
            follower.setSnapshotIndex(0); // the only way to reset the match index
            follower.setNextIndex(next);
        }
    }

    /**
     * Sends the last entry again if its acknowledgement was lost. Ratis raises a match index only
     * on the reply to new entries, not on the reply to a heartbeat. A new leader accepts no command
     * until its first entry is committed, so it would stay unavailable until the next election.
     *
     * <p>A committed entry is not sent again. It needs no further acknowledgement, and a follower
     * rejects an entry that it has committed.
     */
    private void resendUnacknowledgedEntry() {
        if (!heartbeatAccepted.getAndSet(false) || hasPendingDataRequests()) {
            return;
        }
        FollowerInfo follower = getFollower();
        long last = getRaftLog().getNextIndex() - 1;
        if (getRaftLog().getLastCommittedIndex() < last
                && follower.getNextIndex() > last
                && follower.getMatchIndex() < last) {
            follower.setNextIndex(last);
        }
    }

    @Override
    public GrpcServicesImpl getServerRpc() {
        return (GrpcServicesImpl)
                ElectionGuard.unguarded(getServer().getRaftServer().getServerRpc());
    }

    @Override
    public boolean acceptedSince(long term, long nanos) {
        return replies.acceptedSince(term, nanos);
    }

    /** Ratis calls this once before each wait, on the appender's thread. */
    @Override
    public long getWaitTimeMs() {
        resendLostEntries();
        resendUnacknowledgedEntry();
        return super.getWaitTimeMs();
    }

    @Override
    public void run() throws IOException {
        lease.register(getFollowerId(), this);
        try {
            super.run();
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            if (isMember(getServer(), getFollower())) {
                throw e; // Ratis restarts with a new appender
            }
            LOG.warn(
                    "{} cannot be brought up to date now, and has not joined the "
                            + "group yet: {}",
                    getFollower().getPeer().getAddress(),
                    Reason.of(e));
        }
    }

    private static boolean isMember(RaftServer.Division server, FollowerInfo follower) {
        return Optional.ofNullable(
                        server.getRaftConf()
                                .getPeer(
                                        follower.getId(),
                                        RaftPeerRole.FOLLOWER,
                                        RaftPeerRole.LISTENER))
                .isPresent();
    }
}
