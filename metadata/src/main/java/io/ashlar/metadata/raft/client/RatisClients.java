package io.ashlar.metadata.raft.client;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicy;

/**
 * Supplies Ratis' client, and replaces it regularly. In Ratis 3.3.0, a client keeps about 130 bytes
 * for every read and every unanswered write ({@code RepliedCallIds}), which would fill a daemon's
 * heap.
 *
 * <p>All clients share one transport, and own no other resource. A replaced client is therefore not
 * closed, and finishes its calls. They also share one id, because call ids are unique in the JVM.
 * Thread-safe.
 */
public final class RatisClients implements Closeable {

    static final int CALLS_PER_CLIENT = 500;

    private final FailoverClientRpc transport;
    private final RaftClient.Builder builder;
    private RaftClient client;
    private int calls;
    private boolean closed;

    public RatisClients(
            ClientId id, List<HostPort> peers, FailoverClientRpc transport, RetryPolicy retries) {
        this.transport = transport;
        this.builder =
                RaftClient.newBuilder()
                        .setClientId(id)
                        .setClientRpc(transport)
                        .setProperties(ClientSettings.properties())
                        .setRetryPolicy(retries);
        this.client = builder.setRaftGroup(Group.of(peers)).build();
    }

    /** Returns the client for one call. */
    public synchronized RaftClient next() {
        if (calls == CALLS_PER_CLIENT && !closed) {
            client =
                    builder.setRaftGroup(RaftGroup.valueOf(Group.ID, transport.knownPeers()))
                            .setLeaderId(leader())
                            .build();
            calls = 0;
        }
        calls++;
        return client;
    }

    /** Returns the peer to which the next call goes first. */
    public synchronized RaftPeerId leader() {
        return client.getLeaderId();
    }

    /** Closes the current client, and the transport. */
    @Override
    public synchronized void close() throws IOException {
        closed = true;
        client.close();
    }
}
