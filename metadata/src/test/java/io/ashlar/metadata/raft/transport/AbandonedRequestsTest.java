package io.ashlar.metadata.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;

class AbandonedRequestsTest {

    private static final class Call<Q, A> extends ServerCall<Q, A> {
        private final MethodDescriptor<Q, A> method;

        Call(MethodDescriptor<Q, A> method) {
            this.method = method;
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(A message) {}

        @Override
        public void close(Status status, Metadata trailers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }
    }

    /**
     * Sends one request before the call is cancelled and one after, and counts those that reach
     * Ratis.
     */
    private static <Q, A> int delivered(MethodDescriptor<Q, A> method, Q request) {
        List<Q> delivered = new ArrayList<>();
        ServerCall.Listener<Q> ratis =
                new ServerCall.Listener<>() {
                    @Override
                    public void onMessage(Q message) {
                        delivered.add(message);
                    }
                };
        ServerCall.Listener<Q> listener =
                new AbandonedRequests()
                        .interceptCall(new Call<>(method), new Metadata(), (_, _) -> ratis);
        Context.CancellableContext context = Context.current().withCancellation();
        context.run(() -> listener.onMessage(request));
        context.close();
        context.run(() -> listener.onMessage(request));
        return delivered.size();
    }

    @Test
    void aClientsRequestIsDroppedOnceItsCallIsCancelled() {
        assertEquals(
                1,
                delivered(
                        RaftClientProtocolServiceGrpc.getUnorderedMethod(),
                        RaftClientRequestProto.getDefaultInstance()));
    }

    @Test
    void replicationIsNeverDropped() {
        assertEquals(
                2,
                delivered(
                        RaftServerProtocolServiceGrpc.getAppendEntriesMethod(),
                        AppendEntriesRequestProto.getDefaultInstance()));
    }
}
