package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.Await;
import io.ashlar.metadata.api.Query;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks with real servers that leases move to the servers of their clients, and when they do not.
 */
@Timeout(120)
final class FollowingLeasesTest {

    @TempDir private Path directory;

    @Test
    void aLeaseFollowsItsOnlyClientUnlessAnOperatorMovedIt() throws Exception {
        try (TestCluster cluster =
                new TestCluster(
                        directory, server -> server.leaseFollowDelay = Duration.ofMillis(1))) {
            cluster.createVolume("moved", 1 << 20);
            cluster.createVolume("migrated", 1 << 20);
            try (NbdClient stays = cluster.connect("server-3", "moved")) {
                Await.until(() -> {
                    cluster.client()
                            .ask(
                                    new Query.WantHandover(
                                            "moved", Optional.of(new ServerId("server-1"))));
                    return cluster.holder("moved").equals(Optional.of("server-1"));
                });
                byte[] data = NbdClient.nonZero(4096);
                stays.write(0, data);
                long epoch = cluster.epoch("moved");

                NbdClient source = cluster.connect("server-1", "migrated");
                try (NbdClient destination = cluster.connect("server-2", "migrated")) {
                    source.write(0, data);
                    assertEquals(Optional.of("server-1"), cluster.holder("migrated"));
                    source.close();
                    Await.until(() -> cluster.holder("migrated").equals(Optional.of("server-2")));
                    assertArrayEquals(data, destination.read(0, data.length));
                }
                // Server 1 considered both volumes in the same run.
                assertArrayEquals(data, stays.read(0, data.length));
                assertEquals(epoch, cluster.epoch("moved"));
                assertEquals(Optional.of("server-1"), cluster.holder("moved"));
            }
        }
    }
}
