package io.ashlar.metadata.raft.transport;

import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops client requests whose caller has given up. gRPC marks a call as cancelled when its deadline
 * passes, or when the client resets the stream or disconnects, but still delivers the request that
 * it has received. Ratis would execute that request, so a slow peer would spend its time on
 * requests whose replies are no longer awaited.
 */
final class AbandonedRequests implements ServerInterceptor {

    private static final Logger LOG = LoggerFactory.getLogger(AbandonedRequests.class);

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        ServerCall.Listener<Q> listener = next.startCall(call, headers);
        if (!RaftClientProtocolServiceGrpc.SERVICE_NAME.equals(
                call.getMethodDescriptor().getServiceName())) {
            return listener;
        }
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onMessage(Q request) {
                if (Context.current().isCancelled()) {
                    LOG.info("dropped a request whose caller had given up");
                } else {
                    super.onMessage(request);
                }
            }
        };
    }
}
