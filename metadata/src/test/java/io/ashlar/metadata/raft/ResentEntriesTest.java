package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.transport.DurableAppends;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a lost connection, a leader resends entries that the follower may still be writing. */
class ResentEntriesTest {

    private static final int TERM = 1000;
    private static final ClientId CLIENT = ClientId.randomId();

    private final List<HostPort> addresses = TestGroup.freeAddresses(2);

    /** An entry's state machine data counts as written when this future completes. */
    private final CompletableFuture<Boolean> written = new CompletableFuture<>();

    /** Earlier entries do not wait for that future. */
    private volatile long firstSlowIndex;

    private final class Slow extends BaseStateMachine implements StateMachine.DataApi {
        @Override
        public DataApi data() {
            return this;
        }

        @Override
        public CompletableFuture<?> write(LogEntryProto entry, TransactionContext context) {
            return entry.getIndex() < firstSlowIndex
                    ? CompletableFuture.completedFuture(true)
                    : written;
        }
    }

    private static LogEntryProto entry(int index) {
        return LogEntryProto.newBuilder()
                .setTerm(TERM)
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder()
                                .setClientId(CLIENT.toByteString())
                                .setCallId(index)
                                .setStateMachineEntry(
                                        StateMachineEntryProto.newBuilder()
                                                .setStateMachineData(
                                                        ByteString.copyFromUtf8("data"))))
                .build();
    }

    /** Builds a leader's request with the first entries of the log. */
    private AppendEntriesRequestProto first(int count) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(
                        RaftRpcRequestProto.newBuilder()
                                .setRequestorId(Group.peerId(addresses.getLast()).toByteString())
                                .setReplyId(Group.peerId(addresses.getFirst()).toByteString())
                                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(Group.ID))
                                .setCallId(count))
                .setLeaderTerm(TERM)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .addAllEntries(
                        IntStream.range(0, count).mapToObj(ResentEntriesTest::entry).toList())
                .build();
    }

    private RaftServer peer(Path directory) throws IOException {
        HostPort self = addresses.getFirst();
        RaftServer peer = TestGroup.ratisServer(self, addresses, directory, new Slow());
        peer.start();
        return peer;
    }

    /**
     * Otherwise the leader counts them as stored on this peer, commits them, and never resends
     * them.
     */
    @Test
    void areInTheLogWhenThePeerSaysSo(@TempDir Path directory) throws IOException {
        try (RaftServer peer = peer(directory)) {
            RaftServer seen = DurableAppends.of(peer);
            CompletableFuture<AppendEntriesReplyProto> one = seen.appendEntriesAsync(first(1));
            CompletableFuture<AppendEntriesReplyProto> two = seen.appendEntriesAsync(first(2));
            written.complete(true);
            var _ = one.orTimeout(10, TimeUnit.SECONDS).join();
            AppendEntriesReplyProto reply = two.orTimeout(10, TimeUnit.SECONDS).join();
            assertEquals(AppendResult.SUCCESS, reply.getResult());
            assertEquals(
                    reply.getMatchIndex(),
                    peer.getDivision(Group.ID).getRaftLog().getLastEntryTermIndex().getIndex());
        }
    }

    /** Otherwise the peer counts as rolled back after a power cut. */
    @Test
    void areNotReportedAsCommittedBeforeTheyAreSynced(@TempDir Path directory) throws IOException {
        firstSlowIndex = 1;
        try (RaftServer peer = peer(directory)) {
            RaftServer seen = DurableAppends.of(peer);
            var _ = seen.appendEntriesAsync(first(1)).orTimeout(10, TimeUnit.SECONDS).join();
            var _ = seen.appendEntriesAsync(first(2));
            AppendEntriesRequestProto heartbeat =
                    first(0).toBuilder()
                            .setPreviousLog(TermIndex.valueOf(TERM, 1).toProto())
                            .setLeaderCommit(1)
                            .build();
            AppendEntriesReplyProto reply =
                    seen.appendEntriesAsync(heartbeat).orTimeout(10, TimeUnit.SECONDS).join();
            written.complete(true);
            assertEquals(AppendResult.SUCCESS, reply.getResult());
            assertEquals(0, reply.getFollowerCommit());
        }
    }

    @Test
    void areOnStableStorageWhenThePeerSaysSo(@TempDir Path directory) throws IOException {
        try (RaftServer peer = peer(directory)) {
            RaftServer seen = DurableAppends.of(peer);
            var _ = seen.appendEntriesAsync(first(1));
            CompletableFuture<AppendEntriesReplyProto> again = seen.appendEntriesAsync(first(1));
            assertFalse(again.isDone(), "the first is still being written");
            written.complete(true);
            AppendEntriesReplyProto reply = again.orTimeout(10, TimeUnit.SECONDS).join();
            assertEquals(AppendResult.SUCCESS, reply.getResult());
        }
    }
}
