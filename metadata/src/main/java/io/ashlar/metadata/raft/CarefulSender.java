package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.Reason;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a leader's log and snapshots to one other peer. Of a peer that is to come into the group,
 * Ratis says that it has caught up when all who send to new peers say so; a sender that has failed
 * is not asked, and the peer would count with nothing on its disk. So this one stays in its place:
 * it is found to make no progress, the change of the group fails, and the new peer asks again.
 *
 * <p>A follower at rest gets its heartbeats from a {@link Pulse}: to Raft, duplicates of one
 * message. Election timeouts and the leader's lease do not change with that.
 */
class CarefulSender extends GrpcLogAppender implements ReadLease.Follower {

    private static final Logger LOG = LoggerFactory.getLogger(CarefulSender.class);

    /** Between Ratis' own heartbeats beside a pulse: they bring what the pulse does not say. */
    private static final long OWN_HEARTBEAT_MILLIS = 30_000;

    private final FollowerPace pace;
    private final Supplier<Optional<SslContext>> tls;
    private final FollowerPulses pulses;
    private final ReadLease lease;
    private final AtomicLong lostFrom = new AtomicLong(-1);
    private final FollowerReplies replies = new FollowerReplies();
    private volatile Optional<Pulse> pulse = Optional.empty();

    CarefulSender(
            RaftServer.Division server,
            LeaderState leader,
            FollowerInfo follower,
            Duration calmFor,
            Supplier<Optional<SslContext>> tls,
            FollowerPulses pulses,
            ReadLease lease) {
        super(
                server,
                new ObservedLeader(
                        leader, (sender, reply) -> ((CarefulSender) sender).received(reply)),
                follower);
        this.lease = lease;
        this.pace = new FollowerPace(calmFor, System.nanoTime());
        this.tls = tls;
        this.pulses = pulses;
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
    }

    /**
     * Ratis never lowers a match index: it would count entries that the follower has lost, and send
     * them again only with the next new one.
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

    @Override
    public GrpcServicesImpl getServerRpc() {
        return (GrpcServicesImpl)
                ElectionGuard.unguarded(getServer().getRaftServer().getServerRpc());
    }

    @Override
    public boolean acceptedSince(long term, long nanos) {
        return replies.acceptedSince(term, nanos);
    }

    /** Ratis asks once before each wait, on the sender's thread. */
    @Override
    public long getWaitTimeMs() {
        resendLostEntries();
        if (!rests()) {
            endPulse();
        } else if (pulse.isEmpty()) {
            pulse = newPulse();
        }
        return super.getWaitTimeMs();
    }

    @Override
    public long getHeartbeatWaitTimeMs() {
        return rests() && pulse.filter(Pulse::beats).isPresent()
                ? OWN_HEARTBEAT_MILLIS - getFollower().getLastHeartbeatSendTime().elapsedTimeMs()
                : super.getHeartbeatWaitTimeMs();
    }

    private boolean rests() {
        FollowerInfo follower = getFollower();
        long silent = follower.getLastRpcResponseTime().elapsedTimeMs();
        long roundTrip = follower.getLastRespondedAppendEntriesSendTime().elapsedTimeMs() - silent;
        return pace.rests(follower.getNextIndex(), silent, roundTrip, System.nanoTime());
    }

    private Optional<Pulse> newPulse() {
        FollowerInfo follower = getFollower();
        if (hasAppendEntries() || hasPendingDataRequests()) {
            return Optional.empty();
        }
        AppendEntriesRequestProto heartbeat =
                getLeaderState()
                        .newAppendEntriesRequestProto(
                                follower, List.of(), getPrevious(follower.getNextIndex()), 0);
        String address = follower.getPeer().getAddress();
        Pulse begun =
                new Pulse(
                        address,
                        tls.get(),
                        new Pulse.Beat(
                                ByteStreams.APPEND,
                                heartbeat.toByteString(),
                                StreamedHeartbeats.TAKEN),
                        FollowerPace.RESTING,
                        new Resting(heartbeat.getLeaderTerm()));
        pulses.begun(HostPort.parse(address), begun);
        return Optional.of(begun);
    }

    private void endPulse() {
        pulse.ifPresent(Pulse::close);
        pulse = Optional.empty();
    }

    @Override
    public void triggerHeartbeat() {
        pace.hurry(System.nanoTime());
        super.triggerHeartbeat();
    }

    @Override
    public void run() throws IOException {
        lease.register(getFollowerId(), this);
        try {
            super.run();
        } catch (InterruptedIOException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            if (isMember()) {
                throw e; // Ratis begins anew with another sender
            }
            LOG.warn(
                    "{} cannot be brought up to date now, and is no member yet: {}",
                    getFollower().getPeer().getAddress(),
                    Reason.of(e));
        } finally {
            endPulse();
        }
    }

    private boolean isMember() {
        return Optional.ofNullable(
                        getServer()
                                .getRaftConf()
                                .getPeer(
                                        getFollowerId(),
                                        RaftPeerRole.FOLLOWER,
                                        RaftPeerRole.LISTENER))
                .isPresent();
    }

    /** Tells Ratis of a pulse's heartbeats what it would note of its own. */
    private final class Resting implements Pulse.Owner {

        private final long term;

        Resting(long term) {
            this.term = term;
        }

        @Override
        public boolean goesOn() {
            return isRunning() && !hasAppendEntries() && pace.isCalm(System.nanoTime());
        }

        @Override
        public void answered(Timestamp sent) {
            getFollower().updateLastRespondedAppendEntriesSendTime(sent);
            getFollower().updateLastRpcResponseTime();
            replies.accepted(
                    term, System.nanoTime() - sent.elapsedTime().toLong(TimeUnit.NANOSECONDS));
            lease.accepted();
        }

        /** Ratis loses a signal that comes just before the sender's wait, and that wait is long. */
        @Override
        public void ended(boolean overdue) {
            triggerHeartbeat();
            CompletableFuture.delayedExecutor(
                            FollowerPace.RESTING.slack().toNanos(), TimeUnit.NANOSECONDS)
                    .execute(CarefulSender.this::notifyLogAppender);
        }
    }
}
