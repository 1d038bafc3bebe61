package io.ashlar.metadata.raft;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.util.MemoizedSupplier;

/**
 * Ratis' gRPC with {@link CarefulSender}s and {@link SyncedAnswers}. Ratis makes one by the name of
 * the class.
 */
public final class CarefulRpc implements RpcType {

    /** For Ratis. */
    public CarefulRpc() {}

    @Override
    public String name() {
        return CarefulRpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        Optional<GrpcTlsConfig> files =
                Optional.ofNullable(parameters).map(GrpcConfigKeys.TLS::conf);
        Supplier<Optional<SslContext>> tls =
                MemoizedSupplier.valueOf(() -> files.map(GrpcUtil::buildSslContextForClient));
        Optional<ElectionGuard> guard = ElectionGuard.in(parameters);
        return new GrpcFactory(parameters) {
            @Override
            public LogAppender newLogAppender(
                    RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
                return new CarefulSender(
                        server,
                        leader,
                        follower,
                        Calm.BEFORE_REST,
                        tls,
                        FollowerPulses.in(parameters),
                        guard.map(ElectionGuard::lease).orElseGet(ReadLease::new));
            }

            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                RaftServer guarded = guard.map(g -> g.around(server)).orElse(server);
                RaftServer checked =
                        RollbackCheck.in(parameters)
                                .map(check -> check.around(guarded))
                                .orElse(guarded);
                GrpcServices transport = super.newRaftServerRpc(SyncedAnswers.of(checked));
                return guard.map(g -> g.around(transport, server)).orElse(transport);
            }
        };
    }
}
