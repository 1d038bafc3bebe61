package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three peers whose leader sends its heartbeats by pulse. */
@Timeout(120)
final class RestingGroupTest {
    /** Twice the longest election timeout. */
    private static final long RESTED_MILLIS = 2000;

    /** The newest sender to each follower. */
    private static final Map<RaftPeerId, LogAppender> SENDERS = new ConcurrentHashMap<>();

    /** Senders that need no calm before they rest. */
    public static final class Sleepy implements RpcType {

        /** For Ratis. */
        public Sleepy() {}

        @Override
        public String name() {
            return Sleepy.class.getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return new GrpcFactory(parameters) {
                @Override
                public LogAppender newLogAppender(
                        RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
                    LogAppender sender =
                            new CarefulSender(
                                    server,
                                    leader,
                                    follower,
                                    Duration.ofMillis(300),
                                    Optional::empty,
                                    FollowerPulses.in(parameters),
                                    new ReadLease());
                    SENDERS.put(follower.getId(), sender);
                    return sender;
                }
            };
        }
    }

    private final FollowerPulses pulses = new FollowerPulses();
    private final List<RaftServer> peers = new ArrayList<>();

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        List<HostPort> addresses = TestGroup.freeAddresses(3);
        for (HostPort address : addresses) {
            RaftProperties settings =
                    Settings.peer(
                            PeerConfig.of(
                                    "m", "m@" + address, directory.resolve("" + address.port())));
            RaftConfigKeys.Rpc.setType(settings, new Sleepy());
            OwnService service =
                    new OwnService(new ServerStreams(PeerConfig.DEFAULT_SESSION_TERM, () -> {}, 0));
            RaftServer peer =
                    RaftServer.newBuilder()
                            .setServerId(Group.peerId(address))
                            .setProperties(settings)
                            .setParameters(service.offeredWith(pulses.into(new Parameters())))
                            .setStateMachine(new BaseStateMachine())
                            .setGroup(Group.of(addresses))
                            .build();
            service.answerFrom(peer);
            peers.add(peer);
            peer.start();
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (RaftServer peer : peers) {
            peer.close();
        }
        SENDERS.clear();
    }

    /** Its follower has answered of late, though Ratis has sent nothing for long. */
    private static boolean rests(LogAppender sender) {
        return sender.isRunning()
                && sender.getFollower().getLastHeartbeatSendTime().elapsedTimeMs() > RESTED_MILLIS
                && sender.getFollower().getLastRpcResponseTime().elapsedTimeMs()
                        < RESTED_MILLIS / 4;
    }

    private static LogAppender awaitResting() {
        List<LogAppender> found = new ArrayList<>();
        TestGroup.await(() ->
                found.addAll(SENDERS.values().stream().filter(RestingGroupTest::rests).toList()));
        return found.getFirst();
    }

    private RaftServer followerOf(LogAppender sender) {
        return peers.stream()
                .filter(peer -> peer.getId().equals(sender.getFollowerId()))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aFollowerKeepsItsLeaderAndTakesTheNextEntry() throws Exception {
        LogAppender sender = awaitResting();
        RaftServer.Division follower = followerOf(sender).getDivision(Group.ID);
        RaftServer leader = sender.getServer().getRaftServer();
        assertEquals(leader.getId(), follower.getInfo().getLeaderId());
        long next = sender.getRaftLog().getNextIndex();

        var _ =
                leader.submitClientRequestAsync(
                        RaftClientRequest.newBuilder()
                                .setClientId(ClientId.randomId())
                                .setServerId(leader.getId())
                                .setGroupId(Group.ID)
                                .setMessage(Message.valueOf("entry"))
                                .setType(RaftClientRequest.writeRequestType())
                                .build());

        TestGroup.await(() -> follower.getInfo().getLastAppliedIndex() >= next);
    }

    @Test
    void aLeaderThatStopsIsReplaced() throws Exception {
        RaftServer leader = awaitResting().getServer().getRaftServer();
        leader.close();
        assertFalse(awaitResting().getServer().getId().equals(leader.getId()));
    }

    @Test
    void aLeaderWithoutFollowersStepsDown() throws Exception {
        RaftServer.Division leader = awaitResting().getServer();
        for (RaftServer peer : peers) {
            if (!peer.getId().equals(leader.getId())) {
                peer.close();
            }
        }
        TestGroup.await(() -> !leader.getInfo().isLeader());
    }

    @Test
    void onlyAHeartbeatOfTheFollowersTermIsTaken() throws Exception {
        LogAppender sender = awaitResting();
        AppendEntriesRequestProto right =
                sender.getLeaderState()
                        .newAppendEntriesRequestProto(sender.getFollower(), List.of(), null, 0);
        StreamedHeartbeats end = new StreamedHeartbeats(() -> followerOf(sender));
        long term = right.getLeaderTerm();

        assertTrue(end.take(right.toByteString()).get());
        for (AppendEntriesRequestProto.Builder wrong :
                List.of(
                        right.toBuilder().setLeaderTerm(term - 1),
                        right.toBuilder().setLeaderTerm(term + 1),
                        right.toBuilder().addEntries(LogEntryProto.getDefaultInstance()))) {
            assertFalse(end.take(wrong.build().toByteString()).get());
        }
        assertFalse(end.take(Message.valueOf("noise").getContent()).get());
    }

    @Test
    void aPulseEndsWithTheProcessThatAnsweredIt() throws IOException {
        LogAppender sender = awaitResting();
        HostPort address = HostPort.parse(sender.getFollower().getPeer().getAddress());
        TestGroup.await(() -> pulses.beating(address).isPresent());

        followerOf(sender).close();

        TestGroup.await(() -> pulses.beating(address).isEmpty());
    }
}
