package io.ashlar.metadata.raft.transport;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.raft.protocol.ByteStreams;
import java.util.Optional;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;

/**
 * Serves the gRPC streams that carry the storage servers' heartbeats ({@link ByteStreams}). It uses
 * Ratis' port and TLS settings.
 */
public final class HeartbeatService {
    private final ServerStreams streams;
    private volatile Optional<RaftServer> server = Optional.empty();

    public HeartbeatService(ServerStreams streams) {
        this.streams = streams;
    }

    /**
     * Registers this service and the checks of all calls in the parameters of a Ratis server, and
     * returns them.
     */
    public Parameters addTo(Parameters parameters, Optional<TlsFiles> tls) {
        ServerServiceDefinition service =
                ServerServiceDefinition.builder(ByteStreams.SERVICE)
                        .addMethod(
                                ByteStreams.READ,
                                new HeartbeatStreamHandler(
                                        streams, this::server, RollbackCheck.in(parameters)))
                        .build();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, _) -> {
                    builder.addService(service)
                            .intercept(new CallerOrigins())
                            .intercept(new AbandonedRequests());
                    tls.filter(files -> files.machines().isPresent())
                            .map(RevokedCallers::new)
                            .ifPresent(builder::intercept);
                    return builder;
                });
        return parameters;
    }

    /** Sets the server that answers heartbeats. Must be called before that server starts. */
    public void setServer(RaftServer built) {
        server = Optional.of(built);
    }

    private RaftServer server() {
        return server.orElseThrow();
    }
}
