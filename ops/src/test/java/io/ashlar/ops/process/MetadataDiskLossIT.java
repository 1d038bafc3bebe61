package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Metadata peers lose their disks, first one and then a majority. No volume may be lost. */
@Tag("long")
@Tag("full")
class MetadataDiskLossIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    void emptyPeersComeBackUntilOnlyTheyAreLeft() {
        try (LocalCluster cluster =
                LocalCluster.start("metadata-disks", LocalCluster.THREE_PEERS, "--servers=2")) {
            create(cluster, "first");
            cluster.kill("metadata-2");
            bringBackEmpty(cluster, "metadata-2");

            // The quorum now depends on the peer that rejoined.
            cluster.kill("metadata-1");
            create(cluster, "second");

            // Two peers are lost permanently. Without an override, the third would wait for them.
            cluster.kill("metadata-2");
            cluster.kill("metadata-3");
            String left = cluster.data("metadata-3").toString();
            String shown = cluster.ashlarFails("metadata", "override", "--dir", left);
            assertTrue(shown.contains("metadata peer metadata-3"), shown);
            cluster.ashlar("metadata", "override", "--dir", left, "--accept-loss");
            cluster.restart("metadata-3");
            bringBackEmpty(cluster, "metadata-1");
            bringBackEmpty(cluster, "metadata-2");

            cluster.kill("metadata-3");
            create(cluster, "third");
            for (String name : List.of("first", "second", "third")) {
                assertEquals(name, cluster.volume(name).name());
            }
        }
    }

    private static void create(LocalCluster cluster, String name) {
        cluster.createVolume(name, "1MiB", "--mirrors", "2");
    }

    private static void bringBackEmpty(LocalCluster cluster, String peer) {
        int before = admissions(cluster, peer);
        cluster.erase(peer);
        cluster.restart(peer);
        Await.until(
                peer + " is a member again",
                LIMIT,
                () -> admissions(cluster, peer),
                count -> count > before);
    }

    private static int admissions(LocalCluster cluster, String peer) {
        return cluster.log(peer).split("is up to date and a member", -1).length - 1;
    }
}
