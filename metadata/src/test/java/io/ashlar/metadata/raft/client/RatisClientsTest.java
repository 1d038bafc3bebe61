package io.ashlar.metadata.raft.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.protocol.ClientId;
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
}
