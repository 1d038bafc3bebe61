package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.CommandCodec;
import io.ashlar.metadata.codec.Reply;
import io.ashlar.metadata.codec.ReplyCodec;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.raft.machine.CommandReply;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.ClientInvocationId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RetryCache;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A caller whose reply was lost repeats the call, possibly to a new leader. */
class RepeatedCallTest {

    private static final long EXTENT = 1L << 30;

    private static RaftClientRequest call(RaftServer to, ClientId from, Command command) {
        return RaftClientRequest.newBuilder()
                .setClientId(from)
                .setServerId(to.getId())
                .setGroupId(Group.ID)
                .setCallId(1)
                .setMessage(
                        Message.valueOf(
                                UnsafeByteOperations.unsafeWrap(CommandCodec.toBytes(command))))
                .setType(RaftClientRequest.writeRequestType())
                .build();
    }

    private static Reply send(RaftServer to, RaftClientRequest call) throws IOException {
        return reply(to.submitClientRequestAsync(call).orTimeout(10, TimeUnit.SECONDS).join());
    }

    private static Reply reply(RaftClientReply reply) {
        assertTrue(reply.isSuccess(), reply.toString());
        return ReplyCodec.fromBytes(reply.getMessage().getContent().asReadOnlyByteBuffer());
    }

    private static boolean applied(RaftServer peer, ClientInvocationId call) {
        try {
            RetryCache.Entry kept = peer.getDivision(Group.ID).getRetryCache().getIfPresent(call);
            return kept != null && kept.getReplyFuture().isDone();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void hasOneEffectAndNoPeerKeepsItsLongAnswer(@TempDir Path directory) throws IOException {
        try (TestGroup group = TestGroup.withLongSessions(directory);
                RaftMetadataClient client = group.startAll().client()) {
            TestGroup.registerServers(client, 3);
            Command create = createVolume("large", 32 * EXTENT, EXTENT, new VolumePolicy(3, 1));
            RaftServer leader = group.peer(group.leader()).server();
            RaftClientRequest call = call(leader, ClientId.randomId(), create);

            Reply first = send(leader, call);
            VolumeView made = view(((Reply.Answered) first).answer());
            assertEquals(32, made.extents().size());
            assertEquals(new Reply.Stale(), send(leader, call));
            ClientInvocationId id = ClientInvocationId.valueOf(call);
            for (String peer : new String[] {"m1", "m2", "m3"}) {
                RaftServer server = group.peer(peer).server();
                TestGroup.await(() -> applied(server, id));
                RetryCache.Entry kept =
                        server.getDivision(Group.ID).getRetryCache().getIfPresent(id);
                int bytes = kept.getReplyFuture().join().getMessage().size();
                assertTrue(
                        bytes <= CommandReply.MAX_CACHED_BYTES,
                        peer + " keeps " + bytes + " bytes");
            }

            assertEquals(made, view(client.submit(create)));
            Answer.Volumes all = (Answer.Volumes) client.ask(new Query.ListVolumes());
            assertEquals(1, all.volumes().size());
        }
    }
}
