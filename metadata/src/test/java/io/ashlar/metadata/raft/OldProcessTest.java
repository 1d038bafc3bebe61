package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.BatchCodec;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.codec.ReplyCodec;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.proto.Requests;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A process that is older than the previous release is refused, with the upgrade step. */
@Timeout(120)
final class OldProcessTest {

    private static final String UPGRADE_STEP = "upgrade the cluster to 0.3.0 first";

    @TempDir Path directory;

    /** Answers every query with the level before that of the previous release. */
    private static final class OldPeer extends BaseStateMachine {
        @Override
        public CompletableFuture<Message> queryStale(Message request, long minIndex) {
            Answer level = new Answer.Versions(ClusterVersion.MINIMUM.level() - 1, 0, "");
            byte[] reply = ReplyCodec.toBytes(new Reply.Answered(level));
            return CompletableFuture.completedFuture(Message.valueOf(ByteString.copyFrom(reply)));
        }
    }

    @Test
    void aPeerHaltsBesideAnOldOne() throws IOException, InterruptedException {
        List<HostPort> addresses = TestGroup.freeAddresses(3);
        HostPort old = addresses.getFirst();
        PeerConfig config =
                PeerConfig.of(
                        "m2",
                        "m1@%s,m2@%s,m3@%s".formatted(addresses.toArray()),
                        directory.resolve("m2"));
        BlockingQueue<String> halts = new LinkedBlockingQueue<>();
        try (RaftServer oldPeer =
                TestGroup.ratisServer(old, List.of(old), directory.resolve("m1"), new OldPeer())) {
            oldPeer.start();
            TestGroup.await(oldPeer.getDivision(Group.ID).getInfo()::isLeaderReady);

            try (MetadataPeer _ = MetadataPeer.start(config, (reason, _) -> halts.add(reason))) {
                String reason = halts.take();
                assertTrue(reason.contains(old.toString()), reason);
                assertTrue(reason.contains(UPGRADE_STEP), reason);
            }
        }
    }

    @Test
    void theSessionOfAnOldServerIsNotRenewed() {
        int minimum = ClusterVersion.MINIMUM.serverLevel();
        try (TestGroup group = new TestGroup(directory, config -> config).startAll();
                RaftMetadataClient client = group.client()) {
            TestGroup.registerServers(client, 1);
            assertEquals("", heartbeat(client, minimum).warning());

            TestGroup.await(() -> {
                String warning = heartbeat(client, minimum - 1).warning();
                assertTrue(
                        warning.contains("'server-1'") && warning.contains(UPGRADE_STEP), warning);
                return client.ask(new Query.ShowStatus(), Answer.Status.class).serversAlive() == 0;
            });
        }
    }

    @Test
    void anOldClientIsRefusedAndOneWithoutALevelIsNot() throws IOException {
        int old = ClusterVersion.MINIMUM.level() - 1;
        byte[] status = BatchCodec.ofAsks(List.of(new Ask.Of(new Query.ShowStatus())));
        byte[] create = BatchCodec.ofCommands(List.of(createVolume("db", 1 << 20, 1)));
        try (TestGroup group = new TestGroup(directory, config -> config).startAll();
                RaftMetadataClient client = group.client();
                RaftClient raw =
                        RaftClient.newBuilder()
                                .setProperties(new RaftProperties())
                                .setRaftGroup(Group.of(group.addresses()))
                                .build()) {
            TestGroup.registerServers(client, 1);

            assertThrows(StateMachineException.class, () -> raw.io().send(from(old, create)));
            assertEquals(Optional.empty(), client.findVolume("db"));
            assertEquals(
                    List.of(
                            new Reply.Answered(
                                    new Answer.Rejected(
                                            ErrorCode.WRONG_VERSION,
                                            "this client runs a release before 0.3.0, which cannot work with the cluster: upgrade it to 0.4.0"))),
                    BatchCodec.answers(
                            raw.io()
                                    .sendReadOnly(from(old, status))
                                    .getMessage()
                                    .getContent()
                                    .asReadOnlyByteBuffer()));

            assertTrue(raw.io().send(from(0, create)).isSuccess());
            assertTrue(client.findVolume("db").isPresent());
        }
    }

    private static Message from(int level, byte[] request) {
        byte[] trailer = Requests.Trailer.newBuilder().setClientLevel(level).build().toByteArray();
        return Message.valueOf(ByteString.copyFrom(request).concat(ByteString.copyFrom(trailer)));
    }

    private static Answer.Heard heartbeat(RaftMetadataClient client, int level) {
        Query query = new Query.Heartbeat(server(1), 1, ServerReport.NONE.withLevel(level));
        return client.ask(query, Answer.Heard.class);
    }
}
