package io.ashlar.ops.machine;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.metadata.model.ServerReport;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClusterVersionsTest {

    private final MemoryCluster catalog = new MemoryCluster(() -> 0);

    private void register(int number) {
        catalog.register(number, "s" + number, "zone", device(number, "/disk", 1L << 30));
    }

    private void server(int number, String version) {
        register(number);
        catalog.heartbeat(number, new ServerReport(version, List.of(), List.of()));
    }

    private ClusterVersions withPeers(Map<String, Optional<String>> peers) {
        return ClusterVersions.of(peers, catalog.servers());
    }

    @Test
    void oneVersionIsNoUpgradeAndAServerThatIsDownDoesNotCount() {
        server(1, "0.2.0");
        server(2, "0.1.0");
        catalog.expire(2);

        ClusterVersions versions = withPeers(Map.of("m1", Optional.of("0.2.0")));

        assertEquals("0.2.0", versions.text());
        assertEquals(Optional.empty(), versions.warning());
    }

    @Test
    void upgradedPeersBesideOldServersAreAnUnfinishedUpgrade() {
        IntStream.rangeClosed(1, 7).forEach(number -> server(number, "0.1.0"));

        ClusterVersions versions = withPeers(Map.of("m1", Optional.of("0.2.0")));

        assertEquals(
                "upgrade unfinished: 0.1.0 on servers s1, s2, s3, s4, s5 (2 more); 0.2.0 on metadata peer m1",
                versions.text());
        assertEquals("cluster", versions.warning().orElseThrow().subject());
    }

    @Test
    void aProcessThatAnswersWithoutAVersionIsOfTheFirstReleases() {
        server(1, "");
        server(2, "0.2.0");

        assertEquals(
                "upgrade unfinished: 0.1.0 on metadata peer m1 and server s1; 0.2.0 on server s2",
                withPeers(Map.of("m1", Optional.of(""))).text());
    }

    @Test
    void aProcessThatHasNotAnsweredIsNamedButIsNoUpgrade() {
        server(1, "0.2.0");
        register(2);

        ClusterVersions versions = withPeers(Map.of("m1", Optional.empty()));

        assertEquals(
                "0.2.0 on server s1; unknown on metadata peer m1 and server s2", versions.text());
        assertFalse(versions.upgradeUnfinished());
    }
}
