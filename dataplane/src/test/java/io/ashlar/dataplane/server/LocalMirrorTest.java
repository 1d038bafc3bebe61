package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.PublishedName;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ClusterSettings;
import io.ashlar.metadata.model.ExtentRow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses a volume on a server that has no mirror of it, with a real metadata peer and servers. */
@Timeout(300)
@Tag("long")
class LocalMirrorTest {

    private static final int MIB = 1 << 20;
    private static final int READS = 32;

    @TempDir private Path directory;

    @Test
    void readsLeaveTheNetworkOnceAMirrorHasFollowedTheOwner() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("v", 16 * MIB);
            cluster.start("server-4");
            cluster.accepted(new Command.PublishVolume("v", "server-4", false, false));
            String export =
                    new PublishedName("v", cluster.row("v").publications().changes()).toString();
            byte[] data = TestValues.random(1, MIB);
            try (NbdClient client = cluster.connect("server-4", export)) {
                client.write(0, data);
                assertTrue(receivedWhileReading(cluster, client, data, READS) >= READS * MIB);

                cluster.done(new Command.Configure(new ClusterSettings(0, Duration.ofSeconds(5))));
                cluster.balance(true);
                cluster.await(
                        "a mirror has moved",
                        "v",
                        view -> {
                            ExtentRow extent = view.extents().getFirst();
                            assertTrue(extent.inSync().size() >= 3, extent::toString);
                            return extent.mirrors().size() == 3
                                    && extent.inSync().stream()
                                            .anyMatch(mirror ->
                                                    view.location(mirror)
                                                            .server()
                                                            .name()
                                                            .equals("server-4"));
                        });
                // The coordinator learns of the new mirrors shortly after the tables have them.
                Await.until(
                        "a read is local",
                        60,
                        () -> receivedWhileReading(cluster, client, data, 1) < MIB / 4);
                long received = receivedWhileReading(cluster, client, data, READS);
                assertTrue(
                        received < MIB / 4,
                        received + " bytes, where only heartbeats are expected");
            }
        }
    }

    private static long receivedWhileReading(
            TestCluster cluster, NbdClient client, byte[] data, int reads) throws IOException {

        long before = cluster.receivedBytes("server-4");
        for (int i = 0; i < reads; i++) {
            assertArrayEquals(data, client.read(0, MIB));
        }
        return cluster.receivedBytes("server-4") - before;
    }
}
