package io.ashlar.ops.cli.session;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.raft.MetadataGroup;
import io.ashlar.metadata.raft.PeerSurvey;
import io.ashlar.ops.testing.FaultyClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class FailFastClientTest {

    @Test
    void aGroupBeforeThePreviousReleaseGetsNoCommand() {
        FaultyClient old = new FaultyClient();
        old.on(Query.ShowVersions.class)
                .answer(_ -> new Answer.Versions(ClusterVersion.MINIMUM.level() - 1, 0, ""));
        PeerSurvey survey =
                new MetadataGroup(List.of(new HostPort("127.0.0.1", 1)), Optional.empty()).survey();

        try (MetadataClient client = new FailFastClient(old, () -> survey)) {
            assertFails(
                    "upgrade the cluster to 0.3.0 first",
                    () -> client.submit(new Command.SwitchBalancer(false)));
        }
    }

    @Test
    void aSlowRequestProbesThePeersAgain() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        int port;
        try (ServerSocket free = new ServerSocket(0, 50, loopback)) {
            port = free.getLocalPort();
        }
        HostPort peer = new HostPort("127.0.0.1", port);
        PeerSurvey atStart = new MetadataGroup(List.of(peer), Optional.empty()).survey();
        assertTrue(atStart.over().join());
        FaultyClient slow = new FaultyClient();
        slow.on(Object.class).hang();
        try (ServerSocket _ = new ServerSocket(port, 50, loopback);
                MetadataClient client = new FailFastClient(slow, atStart::again)) {
            assertFails(peer + " (connected, but silent", () -> client.ask(new Query.ShowStatus()));
        }
    }
}
