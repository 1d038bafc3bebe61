package io.ashlar.metadata.raft;

import io.ashlar.metadata.raft.transport.AddresseeCheck;
import io.ashlar.metadata.raft.transport.DurableAppends;
import io.ashlar.metadata.raft.transport.ElectionGuard;
import io.ashlar.metadata.raft.transport.GuardedLogAppender;
import io.ashlar.metadata.raft.transport.ReadLease;
import io.ashlar.metadata.raft.transport.RollbackCheck;
import java.util.Optional;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Ratis' gRPC transport, with added safety checks for replication, elections and rollbacks: {@link
 * GuardedLogAppender}, {@link DurableAppends}, {@link AddresseeCheck}, {@link ElectionGuard} and
 * {@link RollbackCheck}. Ratis instantiates it by class name.
 */
public final class CarefulRpc implements RpcType {

    /** Called by Ratis through reflection. */
    public CarefulRpc() {}

    @Override
    public String name() {
        return CarefulRpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        Optional<ElectionGuard> guard = ElectionGuard.in(parameters);
        return new GrpcFactory(parameters) {
            @Override
            public LogAppender newLogAppender(
                    RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
                return new GuardedLogAppender(
                        server,
                        leader,
                        follower,
                        guard.map(ElectionGuard::lease).orElseGet(ReadLease::new));
            }

            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                RaftServer guarded = guard.map(g -> g.around(server)).orElse(server);
                RaftServer checked =
                        RollbackCheck.in(parameters)
                                .map(check -> check.around(guarded))
                                .orElse(guarded);
                GrpcServices transport =
                        super.newRaftServerRpc(AddresseeCheck.around(DurableAppends.of(checked)));
                return guard.map(g -> g.around(transport, server)).orElse(transport);
            }
        };
    }
}
