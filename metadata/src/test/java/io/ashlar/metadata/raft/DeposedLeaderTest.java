package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.register;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.BatchCodec;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.transport.FollowerReplies;
import io.ashlar.metadata.raft.transport.ReadLease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader that has lost its majority answers no read. */
@Tag("long")
class DeposedLeaderTest {

    private static final String APPEND = "RaftServerImpl.appendEntries";

    @AfterEach
    void reconnect() {
        CodeInjectionForTesting.remove(APPEND);
    }

    /** Bypasses Ratis' check, as happens once Ratis has confirmed the commit index. */
    private static CompletableFuture<Reply> read(Division peer, Ask ask) {
        return peer.getStateMachine()
                .query(Message.valueOf(ByteString.copyFrom(BatchCodec.ofAsks(List.of(ask)))))
                .thenApply(reply ->
                        BatchCodec.answers(reply.getContent().asReadOnlyByteBuffer()).getFirst());
    }

    @Test
    void answersNoReadAfterItsLease(@TempDir Path directory) throws IOException {
        try (TestGroup group = new TestGroup(directory, c -> c).startAll()) {
            Division leader = group.peer(group.leader()).server().getDivision(Group.ID);
            Ask list = new Ask.Of(new Query.ListServers());
            TestGroup.await(() -> read(leader, list).join() instanceof Reply.Answered);

            CodeInjectionForTesting.put(
                    APPEND,
                    (_, _, _) -> {
                        throw new IllegalStateException("partitioned by the test");
                    });
            long partitioned = System.nanoTime();
            TestGroup.await(() -> System.nanoTime() - partitioned > ReadLease.LENGTH.toNanos());

            // Ratis steps down only after the longest election timeout.
            List<CompletableFuture<Reply>> replies =
                    List.of(read(leader, list), read(leader, new Ask.Decide(register(1, 1))));
            replies.forEach(reply -> assertInstanceOf(Reply.Elsewhere.class, reply.join()));
        }
    }

    private static AppendEntriesRequestProto request(long callId) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder().setCallId(callId))
                .setLeaderTerm(3)
                .build();
    }

    private static AppendEntriesReplyProto reply(long callId, AppendResult result) {
        return AppendEntriesReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder().setCallId(callId))
                .setResult(result)
                .build();
    }

    @Test
    void aReplyCountsFromWhenItsRequestWasSentAndNotIfItRejectsTheLeader() {
        FollowerReplies replies = new FollowerReplies();
        replies.sending(request(1), 0, 100);
        replies.sending(request(2), 0, 200);

        replies.received(reply(1, AppendResult.SUCCESS));
        replies.received(reply(2, AppendResult.NOT_LEADER));

        assertTrue(replies.acceptedSince(3, 100));
        assertFalse(replies.acceptedSince(3, 101));
        assertFalse(replies.acceptedSince(4, 100), "another term");
    }
}
