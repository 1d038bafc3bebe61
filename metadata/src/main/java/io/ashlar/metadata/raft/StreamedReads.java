package io.ashlar.metadata.raft;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * A peer's end of {@link ReadStream}s: hands each question to Ratis as a linearizable read, and
 * sends the answer back. Whatever goes wrong ends the stream; the client then asks the usual way.
 */
final class StreamedReads implements ServerCallHandler<ByteString, ByteString> {
    private final ClientId self = ClientId.randomId();
    private volatile Optional<RaftServer> server = Optional.empty();

    /** The same parameters, for a server that offers this beside the services of Ratis. */
    Parameters offeredWith(Parameters parameters) {
        ServerServiceDefinition service =
                ServerServiceDefinition.builder(ReadStream.SERVICE)
                        .addMethod(ReadStream.METHOD, this)
                        .build();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters, (builder, _) -> builder.addService(service));
        return parameters;
    }

    /** Before that server starts. */
    void answerFrom(RaftServer built) {
        server = Optional.of(built);
    }

    @Override
    public ServerCall.Listener<ByteString> startCall(
            ServerCall<ByteString, ByteString> call, Metadata headers) {
        call.sendHeaders(new Metadata());
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(ByteString question) {
                var _ = read(question).whenComplete((reply, _) -> answer(call, reply));
            }
        };
    }

    private static void answer(
            ServerCall<ByteString, ByteString> call, @Nullable RaftClientReply reply) {
        if (reply != null && reply.isSuccess() && call.isReady()) {
            call.sendMessage(reply.getMessage().getContent());
            call.request(1);
        } else {
            call.close(Status.UNAVAILABLE, new Metadata());
        }
    }

    private CompletableFuture<RaftClientReply> read(ByteString question) {
        RaftServer peer = server.orElseThrow();
        try {
            // The server would hand it to the division on yet another thread.
            RaftClientAsynchronousProtocol reader =
                    peer.getDivision(Group.ID) instanceof RaftClientAsynchronousProtocol division
                            ? division
                            : peer;
            return reader.submitClientRequestAsync(
                    RaftClientRequest.newBuilder()
                            .setClientId(self)
                            .setServerId(peer.getId())
                            .setGroupId(Group.ID)
                            .setMessage(Message.valueOf(question))
                            .setType(RaftClientRequest.readRequestType())
                            .build());
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
