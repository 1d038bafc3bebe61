package io.ashlar.metadata.raft;

import io.ashlar.common.error.Reason;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a leader's log and snapshots to one other peer. Of a peer that is to come into the group,
 * Ratis says that it has caught up when all who send to new peers say so; a sender that has failed
 * is not asked, and the peer would count with nothing on its disk. So this one stays in its place:
 * it is found to make no progress, the change of the group fails, and the new peer asks again.
 *
 * <p>A follower at rest is sent fewer heartbeats. Election timeouts and the leader's lease do not
 * change with that.
 */
class CarefulSender extends GrpcLogAppender {

    private static final Logger LOG = LoggerFactory.getLogger(CarefulSender.class);

    private final FollowerPace pace = new FollowerPace(System.nanoTime());

    CarefulSender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
        super(server, leader, follower);
    }

    @Override
    public long getHeartbeatWaitTimeMs() {
        FollowerInfo follower = getFollower();
        long silent = follower.getLastRpcResponseTime().elapsedTimeMs();
        long roundTrip = follower.getLastRespondedAppendEntriesSendTime().elapsedTimeMs() - silent;
        return pace.rests(follower.getNextIndex(), silent, roundTrip, System.nanoTime())
                ? FollowerPace.RESTING_MILLIS - follower.getLastHeartbeatSendTime().elapsedTimeMs()
                : super.getHeartbeatWaitTimeMs();
    }

    @Override
    public void triggerHeartbeat() {
        pace.hurry(System.nanoTime());
        super.triggerHeartbeat();
    }

    @Override
    public void run() throws IOException {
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
}
