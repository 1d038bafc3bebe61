package io.ashlar.metadata.raft.transport;

import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.protocol.StreamHeaders;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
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
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * The peer's end of the heartbeat streams. It submits each request to Ratis as a linearizable read,
 * and sends the reply back. Any failure closes the stream, and the server then falls back to Ratis'
 * client.
 */
final class HeartbeatStreamHandler implements ServerCallHandler<ByteString, ByteString> {
    private final ClientId self = ClientId.randomId();
    private final ServerStreams streams;
    private final Supplier<RaftServer> server;
    private final Optional<RollbackCheck> check;

    HeartbeatStreamHandler(
            ServerStreams streams, Supplier<RaftServer> server, Optional<RollbackCheck> check) {
        this.check = check;
        this.streams = streams;
        this.server = server;
    }

    @Override
    public ServerCall.Listener<ByteString> startCall(
            ServerCall<ByteString, ByteString> call, Metadata headers) {
        Stream stream = new Stream(call, StreamHeaders.process(headers));
        stream.open();
        return stream;
    }

    /** One stream. Replies come from different threads, and a gRPC call is not thread-safe. */
    private final class Stream extends ServerCall.Listener<ByteString> {
        private final ServerCall<ByteString, ByteString> call;
        private final Optional<Holder> process;
        private boolean ended;

        Stream(ServerCall<ByteString, ByteString> call, Optional<Holder> process) {
            this.call = call;
            this.process = process;
        }

        synchronized void open() {
            process.ifPresent(known -> streams.opened(known, this));
            call.sendHeaders(new Metadata());
            call.request(1);
        }

        @Override
        public void onMessage(ByteString query) {
            var _ = read(query).whenComplete((reply, _) -> answer(reply));
        }

        private void answer(@Nullable RaftClientReply reply) {
            if (reply == null || !reply.isSuccess()) {
                close();
            } else if (send(reply.getMessage().getContent())) {
                call.request(1);
            }
        }

        private synchronized boolean send(ByteString message) {
            if (ended || !call.isReady()) {
                close();
                return false;
            }
            call.sendMessage(message);
            return true;
        }

        private synchronized void close() {
            if (!ended) {
                ended = true;
                call.close(Status.UNAVAILABLE, new Metadata());
            }
        }

        @Override
        public void onCancel() {
            onComplete();
        }

        @Override
        public void onComplete() {
            process.ifPresent(known -> streams.closed(known, this));
        }
    }

    private CompletableFuture<RaftClientReply> read(ByteString query) {
        RaftServer peer = server.get();
        try {
            // Call the division directly: the server would switch threads once more.
            RaftClientAsynchronousProtocol reader =
                    peer.getDivision(Group.ID) instanceof RaftClientAsynchronousProtocol division
                            ? division
                            : peer;
            RaftClientRequest request =
                    RaftClientRequest.newBuilder()
                            .setClientId(self)
                            .setServerId(peer.getId())
                            .setGroupId(Group.ID)
                            .setMessage(Message.valueOf(query))
                            .setType(RaftClientRequest.readRequestType())
                            .build();
            AddresseeCheck.check(peer, request);
            return check.isPresent()
                    ? check.get().submit(peer, reader, request)
                    : reader.submitClientRequestAsync(request);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
