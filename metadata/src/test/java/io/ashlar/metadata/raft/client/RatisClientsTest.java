package io.ashlar.metadata.raft.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientRpc;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.exceptions.AlreadyClosedException;
import org.apache.ratis.retry.RetryPolicies;
import org.junit.jupiter.api.Test;

class RatisClientsTest {

    @Test
    void clientsAreReplacedAndKeepTheLeader() throws IOException {
        ClientId id = ClientId.randomId();
        HostPort leader = new HostPort("127.0.0.1", 1);
        try (var transport =
                new FailoverClientRpc(
                        id,
                        ClientSettings.properties(),
                        Optional.empty(),
                        () -> {},
                        List::of,
                        Optional.empty())) {
            var clients = new RatisClients(id, List.of(leader), transport, RetryPolicies.noRetry());
            transport.addRaftPeers(
                    IntStream.range(2, 9)
                            .mapToObj(port -> Group.peer(new HostPort("127.0.0.1", port)))
                            .toList());

            List<RaftClient> used =
                    Stream.generate(clients::next)
                            .limit(3L * RatisClients.CALLS_PER_CLIENT)
                            .distinct()
                            .toList();

            assertEquals(3, used.size());
            assertEquals(Group.peer(leader).getId(), clients.leader());
        }
    }

    @Test
    void aWriteIsRepeatedWithItsCallIdIfAnotherCallHasResetTheConnection() throws IOException {
        ResetOnce connection = new ResetOnce();
        var transport =
                new FailoverClientRpc(
                        _ -> connection,
                        ClientSettings.properties(),
                        () -> {},
                        List::of,
                        Optional.empty());
        try (var clients =
                new RatisClients(
                        ClientId.randomId(),
                        List.of(new HostPort("127.0.0.1", 1)),
                        transport,
                        RetryPolicies.retryForeverNoSleep())) {
            long call = clients.next().io().send(Message.EMPTY).getCallId();

            assertEquals(List.of(call, call), connection.calls);
        }
    }

    private static final class ResetOnce implements RaftClientRpc {
        private final List<Long> calls = new ArrayList<>();

        @Override
        public RaftClientReply sendRequest(RaftClientRequest request) throws IOException {
            calls.add(request.getCallId());
            if (calls.size() == 1) {
                throw new AlreadyClosedException("the proxy is already CLOSED");
            }
            return RaftClientReply.newBuilder().setRequest(request).setSuccess().build();
        }

        @Override
        public void addRaftPeers(Collection<RaftPeer> peers) {}

        @Override
        public void close() {}
    }
}
