package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.Await;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotRow;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the metadata group plans, servers take, whether they serve the volume already or not. */
@Timeout(120)
final class SnapshotsOfVolumesTest {

    private static final int SIZE = 4 << 20;

    @TempDir private Path directory;

    private final Random random = new Random(5);

    private static void plan(TestCluster cluster, String... volumes) {
        Command command =
                new Command.PlanSnapshots(
                        UUID.randomUUID(),
                        List.of(volumes).stream()
                                .map(v -> new Command.WantedSnapshot(v, "monday"))
                                .toList(),
                        0);
        assertInstanceOf(Answer.Snapshots.class, cluster.client().submit(command));
    }

    private static boolean taken(TestCluster cluster, String volume) {
        try {
            return cluster.client().ask(new Query.ShowVolume(volume)) instanceof Answer.Volume shown
                    && shown.view().snapshots().stream().allMatch(SnapshotRow::taken);
        } catch (StorageException e) {
            return false; // a busy machine: the group elects another leader
        }
    }

    private static void awaitTaken(TestCluster cluster, String volume) {
        Await.until("it is taken", 120, () -> taken(cluster, volume));
    }

    private byte[] bytes() {
        byte[] data = new byte[SIZE];
        random.nextBytes(data);
        return data;
    }

    @Test
    void areTakenOfVolumesInUseAndOfThoseThatNobodyServes() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("used", SIZE);
            cluster.createVolume("idle", SIZE);
            byte[] before = bytes();
            try (NbdClient client = cluster.connect("server-1", "used")) {
                client.write(0, before);
                plan(cluster, "used", "idle");
                awaitTaken(cluster, "used");
                client.write(0, bytes());
                try (NbdClient snapshot = cluster.connect("server-2", "used@monday")) {
                    assertArrayEquals(before, snapshot.read(0, SIZE));
                }
            }
            awaitTaken(cluster, "idle");
            try (NbdClient snapshot = cluster.connect("server-3", "idle@monday")) {
                assertArrayEquals(new byte[SIZE], snapshot.read(0, SIZE));
            }
        }
    }
}
