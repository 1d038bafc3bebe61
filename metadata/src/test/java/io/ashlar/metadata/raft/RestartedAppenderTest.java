package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader's log appender for a follower fails, and Ratis replaces it. */
@Tag("long")
class RestartedAppenderTest {

    @AfterEach
    void removeInjection() {
        CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
    }

    @Test
    void aFollowerWithAHigherTermGetsALeaderAgain(@TempDir Path directory) throws IOException {
        try (TestGroup group = new TestGroup(directory, c -> c).startAll();
                RaftMetadataClient client = group.client()) {
            TestGroup.registerServer(client, 1);
            Division leader = group.division(group.leader());
            Division follower = group.division(group.follower());
            TestGroup.await(() -> follower.getInfo().getLeaderId() != null);
            restartAppender(follower.getId());

            long next = leader.getRaftLog().getNextIndex(); // that of a new leader's first entry
            long term = follower.getInfo().getCurrentTerm() + 3;
            follower.getRaftServer().requestVote(voteRequest(leader, follower, term));

            TestGroup.await(() -> follower.getRaftLog().getLastCommittedIndex() >= next);
            assertTrue(follower.getInfo().getCurrentTerm() >= term);
        }
    }

    /** Ratis caches its followers, and must not count the match index of the failed appender. */
    @Test
    void theLeaderCommitsWithThatFollowerAlone(@TempDir Path directory) {
        try (TestGroup group = new TestGroup(directory, c -> c).startAll();
                RaftMetadataClient client = group.client()) {
            TestGroup.registerServer(client, 1);
            Division leader = group.division(group.leader());
            String other = group.follower();
            List<RaftPeerId> spared = List.of(leader.getId(), group.division(other).getId());
            restartAppender(
                    leader.getRaftConf().getCurrentPeers().stream()
                            .map(RaftPeer::getId)
                            .filter(id -> !spared.contains(id))
                            .findFirst()
                            .orElseThrow());
            group.stop(other);

            TestGroup.registerServer(client, 2);

            assertEquals(2, TestGroup.serverCount(client));
        }
    }

    private static void restartAppender(RaftPeerId follower) {
        AtomicInteger requests = new AtomicInteger();
        CodeInjectionForTesting.put(
                GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST,
                (_, _, arguments) -> {
                    if (arguments[0] instanceof AppendEntriesRequestProto request
                            && request.getServerRequest()
                                    .getReplyId()
                                    .equals(follower.toByteString())
                            && requests.incrementAndGet() == 1) {
                        throw new IllegalStateException("an injected failure");
                    }
                    return true;
                });
        TestGroup.await(() -> requests.get() > 1);
    }

    /** The candidate claims an empty log, so the follower adopts its term and refuses the vote. */
    private static RequestVoteRequestProto voteRequest(
            Division candidate, Division follower, long term) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(
                        RaftRpcRequestProto.newBuilder()
                                .setRequestorId(candidate.getId().toByteString())
                                .setReplyId(follower.getId().toByteString())
                                .setRaftGroupId(
                                        RaftGroupIdProto.newBuilder()
                                                .setId(Group.ID.toByteString())))
                .setCandidateTerm(term)
                .build();
    }
}
