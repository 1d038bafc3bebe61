package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.storage.CheckpointStorage;
import io.ashlar.metadata.raft.storage.Disk;
import io.ashlar.metadata.raft.transport.DurableAppends;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.FileChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A leader restarts a snapshot transfer from the beginning after each broken connection. */
class InterruptedSnapshotTest {

    private static final int TERM = 1000;

    private final List<HostPort> addresses = TestGroup.freeAddresses(2);
    private final CheckpointStorage storage = new CheckpointStorage(Disk.REAL);

    private final class Receiver extends BaseStateMachine {
        @Override
        public void initialize(RaftServer server, RaftGroupId group, RaftStorage directory)
                throws IOException {
            super.initialize(server, group, directory);
            storage.init(directory);
        }

        @Override
        public StateMachineStorage getStateMachineStorage() {
            return storage;
        }
    }

    private InstallSnapshotRequestProto firstPart(int transfer) {
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(
                        RaftRpcRequestProto.newBuilder()
                                .setRequestorId(Group.peerId(addresses.getLast()).toByteString())
                                .setReplyId(Group.peerId(addresses.getFirst()).toByteString())
                                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(Group.ID))
                                .setCallId(transfer))
                .setLeaderTerm(TERM)
                .setSnapshotChunk(
                        SnapshotChunkProto.newBuilder()
                                .setRequestId("transfer-" + transfer)
                                .setTermIndex(TermIndexProto.newBuilder().setTerm(TERM).setIndex(7))
                                .addFileChunks(
                                        FileChunkProto.newBuilder()
                                                .setFilename("sm/1000_7/000012.sst")
                                                .setData(ByteString.copyFromUtf8("half of it"))))
                .build();
    }

    @Test
    void leavesNothingOnceTheNextArrives(@TempDir Path directory) throws IOException {
        HostPort self = addresses.getFirst();
        try (RaftServer peer = TestGroup.ratisServer(self, addresses, directory, new Receiver())) {
            peer.start();
            RaftServer seen = DurableAppends.of(peer);
            for (int transfer = 1; transfer <= 3; transfer++) {
                assertEquals(
                        InstallSnapshotResult.SUCCESS,
                        seen.installSnapshot(firstPart(transfer)).getResult());
            }
            Path received = storage.getTmpDir().toPath();
            try (Stream<Path> all = Files.list(received)) {
                assertEquals(List.of(received.resolve("snapshot-transfer-3")), all.toList());
            }
        }
    }
}
