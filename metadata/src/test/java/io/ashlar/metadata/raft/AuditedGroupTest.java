package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.CommandCodec;
import io.ashlar.metadata.codec.MarkCodec;
import io.ashlar.metadata.model.AuditFilter;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.api.MessageOutputStream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the audit log of a group of three peers. */
class AuditedGroupTest {

    private static List<String> actors(RaftMetadataClient client, String action) {
        return client
                .ask(
                        new Query.ReadAudit(1, false, 100, new AuditFilter("", action, "", "ok")),
                        Answer.AuditRows.class)
                .rows()
                .stream()
                .map(row -> row.entry().actor() + " " + row.entry().source())
                .toList();
    }

    /** Sends the same call as often as it takes, as a client does whose reply was lost. */
    private static RaftClientReply send(TestGroup group, ClientId from, ByteString content)
            throws IOException {
        RaftServer leader = group.peer(group.leader()).server();
        try (RaftClient client = client(group)) {
            return client.getClientRpc()
                    .sendRequest(
                            RaftClientRequest.newBuilder()
                                    .setClientId(from)
                                    .setServerId(leader.getId())
                                    .setGroupId(Group.ID)
                                    .setCallId(1)
                                    .setMessage(Message.valueOf(content))
                                    .setType(RaftClientRequest.writeRequestType())
                                    .build());
        }
    }

    private static RaftClient client(TestGroup group) {
        return RaftClient.newBuilder()
                .setRaftGroup(Group.of(group.addresses()))
                .setProperties(ClientSettings.properties(Duration.ofSeconds(30)))
                .setLeaderId(group.peer(group.leader()).server().getId())
                .setRetryPolicy(RetryPolicies.noRetry())
                .build();
    }

    private static ByteString bytes(byte[]... parts) {
        return ByteString.copyFrom(Stream.of(parts).map(ByteString::copyFrom).toList());
    }

    @Test
    void aChangeHasOneRecordAfterARetryAtAnotherLeaderAndItsOriginCannotBeForged(
            @TempDir Path directory) throws IOException {
        try (TestGroup group = TestGroup.withLongSessions(directory);
                RaftMetadataClient client = group.startAll().client()) {
            TestGroup.registerServers(client, 3);
            byte[] export =
                    CommandCodec.toBytes(
                            new Command.RecordAction("volume.export", "db", "", Optional.empty()));
            byte[] forged = MarkCodec.ofOrigin("192.0.2.9", "store-9", Optional.empty());
            ByteString call = bytes(export, MarkCodec.ofUser("alice", Optional.empty()), forged);
            ClientId sender = ClientId.randomId();
            assertTrue(send(group, sender, call).isSuccess());
            Command create = createVolume("db", 1 << 30, 1 << 30, new VolumePolicy(3, 1));
            client.submit(create, Answer.Volume.class);

            group.stop(group.leader());
            assertTrue(send(group, sender, call).isSuccess());
            client.submit(create, Answer.Volume.class);

            // An unknown field that announces as many bytes as the peer appends.
            byte[] unfinished = {
                (byte) 0xfa,
                0x7f,
                (byte) MarkCodec.ofOrigin("127.0.0.1", "", Optional.empty()).length
            };
            assertFalse(
                    send(group, ClientId.randomId(), bytes(export, forged, unfinished))
                            .isSuccess());
            try (RaftClient streaming = client(group)) {

                MessageOutputStream chunks = streaming.getMessageStreamApi().stream();
                ByteString whole = bytes(export, forged, new byte[] {(byte) 0xfa, 0x7f, 0});
                int last = whole.size() - 2;
                // Neither chunk is a message, so neither could get an origin.
                assertThrows(
                        ExecutionException.class,
                        () ->
                                chunks.sendAsync(Message.valueOf(whole.substring(0, last)))
                                        .thenCompose(_ ->
                                                chunks.sendAsync(
                                                        Message.valueOf(whole.substring(last)),
                                                        true))
                                        .get());
            }
            assertEquals(List.of("alice 127.0.0.1"), actors(client, "volume.export"));
            assertEquals(1, actors(client, "volume.create").size());
        }
    }
}
