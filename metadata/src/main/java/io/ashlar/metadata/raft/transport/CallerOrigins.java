package io.ashlar.metadata.raft.transport;

import io.ashlar.common.config.CommonName;
import io.ashlar.common.config.ProcessRole;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.codec.MarkCodec;
import io.ashlar.metadata.raft.protocol.ByteStreams;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.grpc.AdminProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Appends the caller's address and certificate to each request, because Ratis tells the state
 * machine nothing about the connection. It keeps a certificate with a role away from Ratis' own
 * services, with which it could write to the log or change the group.
 */
final class CallerOrigins implements ServerInterceptor {

    private static final Set<String> READS =
            Set.of(
                    AdminProtocolServiceGrpc.getGroupInfoMethod().getFullMethodName(),
                    AdminProtocolServiceGrpc.getGroupListMethod().getFullMethodName());

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Optional<X509Certificate> certificate = certificate(call);
        Optional<ProcessRole> role;
        try {
            role = certificate.flatMap(ProcessRole::of);
        } catch (StorageException e) {
            return refuse(call, String.valueOf(e.getMessage()));
        }
        String service = String.valueOf(call.getMethodDescriptor().getServiceName());
        if (!service.equals(RaftClientProtocolServiceGrpc.SERVICE_NAME)
                && !service.equals(ByteStreams.SERVICE)) {
            return role.isEmpty() || READS.contains(call.getMethodDescriptor().getFullMethodName())
                    ? next.startCall(call, headers)
                    : refuse(
                            call,
                            "the role "
                                    + role.get()
                                    + " cannot act as a metadata peer, or change the group");
        }
        ByteString origin =
                ByteString.copyFrom(
                        MarkCodec.ofOrigin(
                                address(call),
                                certificate.flatMap(CommonName::of).orElse(""),
                                role));
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            public void onMessage(Q request) {
                super.onMessage(method.parseRequest(withOrigin(request, origin).newInput()));
            }
        };
    }

    private static ByteString withOrigin(Object request, ByteString origin) {
        if (request instanceof RaftClientRequestProto proto) {
            // Ratis would unwrap or join the other types, to a request that has no origin.
            if (!proto.hasWrite() && !proto.hasRead() && !proto.hasStaleRead()) {
                throw Status.PERMISSION_DENIED
                        .withDescription("only reads and writes are accepted")
                        .asRuntimeException();
            }
            RaftClientRequestProto.Builder changed = proto.toBuilder();
            changed.getMessageBuilder()
                    .setContent(withOrigin(proto.getMessage().getContent(), origin));
            return changed.build().toByteString();
        }
        ByteString content = (ByteString) request;
        try {
            // A message that ends inside a field would swallow the origin, and keep a forged one.
            var _ = MarkCodec.sender(content.asReadOnlyByteBuffer());
            return content.concat(origin);
        } catch (StorageException _) {
            return content; // the state machine rejects it for the same reason
        }
    }

    private static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, String reason) {
        call.close(Status.PERMISSION_DENIED.withDescription(reason), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private static String address(ServerCall<?, ?> call) {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
                        instanceof InetSocketAddress remote
                ? remote.getAddress().getHostAddress()
                : "";
    }

    private static Optional<X509Certificate> certificate(ServerCall<?, ?> call) {
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        try {
            return session == null
                    ? Optional.empty()
                    : Optional.of((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException e) {
            throw new IllegalStateException("the port requires a certificate", e);
        }
    }
}
