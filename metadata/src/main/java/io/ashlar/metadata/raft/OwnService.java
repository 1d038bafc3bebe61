package io.ashlar.metadata.raft;

import java.util.Optional;
import java.util.concurrent.Executor;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.jspecify.annotations.Nullable;

/** Offers {@link ByteStreams} on the port of Ratis, with its TLS. */
final class OwnService implements ServerCallExecutorSupplier {
    private final ServerStreams streams;
    private volatile Optional<RaftServer> server = Optional.empty();

    OwnService(ServerStreams streams) {
        this.streams = streams;
    }

    /** The same parameters, for a server that offers this beside the services of Ratis. */
    Parameters offeredWith(Parameters parameters) {
        ServerServiceDefinition service =
                ServerServiceDefinition.builder(ByteStreams.SERVICE)
                        .addMethod(
                                ByteStreams.READ,
                                new StreamedReads(
                                        streams, this::server, RollbackCheck.in(parameters)))
                        .addMethod(ByteStreams.APPEND, new StreamedHeartbeats(this::server))
                        .build();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, _) ->
                        builder.addService(service)
                                .intercept(new AbandonedRequests())
                                .callExecutor(this));
        return parameters;
    }

    /** Before that server starts. */
    void answerFrom(RaftServer built) {
        server = Optional.of(built);
    }

    private RaftServer server() {
        return server.orElseThrow();
    }

    /**
     * A pulse stays on the network's thread: it beats while the tables rest, and waits for no look.
     * All else goes to gRPC's pool.
     */
    @Override
    public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
        boolean ours = ByteStreams.SERVICE.equals(call.getMethodDescriptor().getServiceName());
        return ours && StreamTerms.isPulse(headers) ? Runnable::run : null;
    }
}
