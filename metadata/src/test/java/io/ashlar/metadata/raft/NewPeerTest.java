package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.transport.GuardedLogAppender;
import io.ashlar.metadata.raft.transport.ReadLease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new peer becomes a member only after it has caught up. */
@Tag("long")
class NewPeerTest {

    /** A transport whose leader runs out of memory whenever it should send a snapshot. */
    public static final class Exhausted implements RpcType {

        /** Called by Ratis through reflection. */
        public Exhausted() {}

        @Override
        public String name() {
            return Exhausted.class.getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return new GrpcFactory(parameters) {
                @Override
                public LogAppender newLogAppender(
                        RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
                    return new GuardedLogAppender(server, leader, follower, new ReadLease()) {

                        @Override
                        public SnapshotInfo shouldInstallSnapshot() {
                            throw new OutOfMemoryError("for this test");
                        }
                    };
                }
            };
        }
    }

    private static void change(HostPort leader, List<RaftPeer> wanted) throws IOException {
        RaftProperties patient = new RaftProperties();
        RaftClientConfigKeys.Rpc.setRequestTimeout(
                patient, TimeDuration.valueOf(20, TimeUnit.SECONDS));
        try (RaftClient client =
                RaftClient.newBuilder()
                        .setProperties(patient)
                        .setRaftGroup(Group.of(List.of(leader)))
                        .setRetryPolicy(RetryPolicies.noRetry())
                        .build()) {
            client.admin().setConfiguration(wanted);
        }
    }

    @Test
    void isNotTakenInByALeaderThatFailsToSendToIt(@TempDir Path directory) throws IOException {
        List<HostPort> addresses = TestGroup.freeAddresses(2);
        HostPort leader = addresses.getFirst();
        RaftProperties settings =
                RatisSettings.peer(PeerConfig.of("m1", "m1@" + leader, directory));
        RaftConfigKeys.Rpc.setType(settings, new Exhausted());
        try (RaftServer server =
                RaftServer.newBuilder()
                        .setServerId(Group.peerId(leader))
                        .setProperties(settings)
                        .setStateMachine(new BaseStateMachine())
                        .setGroup(Group.of(List.of(leader)))
                        .build()) {
            server.start();
            RaftServer.Division division = server.getDivision(Group.ID);
            TestGroup.await(() -> division.getInfo().isLeaderReady());
            assertThrows(
                    ReconfigurationTimeoutException.class,
                    () -> change(leader, List.copyOf(Group.of(addresses).getPeers())),
                    "it has nothing");
            assertEquals(1, division.getRaftConf().getAllPeers().size());
            assertTrue(division.getInfo().isLeader(), "who was there goes on");
        }
    }

    @Test
    void isSentNoMoreAtOnceThanAnEighthOfTheHeap(@TempDir Path directory) {
        RaftProperties settings =
                RatisSettings.peer(PeerConfig.of("m1", "m1@127.0.0.1:1", directory));
        long chunk = RaftServerConfigKeys.Log.Appender.snapshotChunkSizeMax(settings).getSize();
        int chunks = GrpcConfigKeys.Server.installSnapshotRequestElementLimit(settings);
        assertTrue(chunk * chunks <= (128 << 20) / 8, chunk + " bytes, " + chunks + " times");
    }
}
