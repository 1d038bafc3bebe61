package io.ashlar.metadata.raft;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * A follower's end of its leader's {@link Pulse}: hands each heartbeat to Ratis, and confirms those
 * that Ratis takes. Anything else ends the stream; the leader then learns the reason the usual way.
 *
 * <p>Runs on the network's thread. It passes on only what is of the follower's own term and has no
 * entries, so nothing is written to disk there.
 */
final class StreamedHeartbeats implements ServerCallHandler<ByteString, ByteString> {
    static final ByteString TAKEN = ByteString.EMPTY;

    private final Supplier<RaftServer> server;

    StreamedHeartbeats(Supplier<RaftServer> server) {
        this.server = server;
    }

    @Override
    public ServerCall.Listener<ByteString> startCall(
            ServerCall<ByteString, ByteString> call, Metadata headers) {
        call.sendHeaders(new Metadata());
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(ByteString heartbeat) {
                var _ = take(heartbeat).thenAccept(taken -> answer(call, taken));
            }
        };
    }

    private static void answer(ServerCall<ByteString, ByteString> call, boolean taken) {
        if (taken && call.isReady()) {
            call.sendMessage(TAKEN);
            call.request(1);
        } else {
            call.close(Status.UNAVAILABLE, new Metadata());
        }
    }

    /** Whether Ratis has put off its election for it. */
    CompletableFuture<Boolean> take(ByteString bytes) {
        try {
            RaftServer peer = server.get();
            AppendEntriesRequestProto heartbeat = AppendEntriesRequestProto.parseFrom(bytes);
            long term = peer.getDivision(Group.ID).getInfo().getCurrentTerm();
            if (heartbeat.getEntriesCount() > 0 || heartbeat.getLeaderTerm() != term) {
                return CompletableFuture.completedFuture(false);
            }
            return peer.appendEntriesAsync(heartbeat)
                    .thenApply(AppendEntriesReplyProto::getResult)
                    .handle((result, _) -> result == AppendResult.SUCCESS);
        } catch (IOException e) {
            return CompletableFuture.completedFuture(false);
        }
    }
}
