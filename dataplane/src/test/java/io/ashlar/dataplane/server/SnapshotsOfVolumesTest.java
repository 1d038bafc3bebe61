package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.Await;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotRow;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import javax.management.JMException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that servers take the snapshots that the metadata group plans, whether or not they already
 * serve the volume.
 */
@Timeout(120)
@Tag("long")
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
                        0,
                        false);
        cluster.submit(command, Answer.Snapshots.class);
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
    void areTakenOfAttachedAndDetachedVolumes() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("used", SIZE);
            cluster.createVolume("idle", SIZE);
            byte[] before = bytes();
            try (NbdClient client = cluster.connect("server-1", "used")) {
                client.write(0, before);
                plan(cluster, "used", "idle");
                awaitTaken(cluster, "used");
                client.write(0, bytes());
                assertArrayEquals(before, cluster.read("server-2", "used@monday", SIZE));
            }
            awaitTaken(cluster, "idle");
            assertArrayEquals(new byte[SIZE], cluster.read("server-3", "idle@monday", SIZE));
        }
    }

    /** Its full lists say nothing of snapshots, so only incremental answers end one. */
    private static Answer withoutSnapshotLists(
            MetadataClient group, Query query, CountDownLatch listed) {
        Answer answer = group.ask(query);
        if (answer instanceof Answer.MirrorsOn) {
            listed.countDown();
        }
        return answer instanceof Answer.MirrorsOn on
                ? new Answer.MirrorsOn(
                        on.mirrors(),
                        on.knownMirrors(),
                        Map.of(),
                        KnownIds.NONE,
                        on.snapshotsEnded(),
                        on.mirrorsGone(),
                        on.ended())
                : answer;
    }

    private static long liveBytes() throws JMException {
        return TestCluster.deviceMetric("liveBytes");
    }

    @Test
    void aDeviceGivesUpADeletedSnapshotWithoutAListOfTheOthers() throws Exception {
        try (TestCluster cluster = new TestCluster(directory);
                Metrics metrics = cluster.metrics("server-3")) {
            cluster.stop("server-3");
            CountDownLatch listed = new CountDownLatch(1);
            cluster.start(
                    "server-3",
                    group ->
                            ScriptedClient.around(group)
                                    .answer(
                                            Query.class,
                                            query -> withoutSnapshotLists(group, query, listed)));
            metrics.export();
            cluster.createVolume("db", SIZE);
            try (NbdClient client = cluster.connect("server-1", "db")) {
                client.write(0, bytes());
                plan(cluster, "db");
                awaitTaken(cluster, "db");
                client.write(0, bytes());
            }
            Await.until("both versions are stored", 120, () -> liveBytes() == 2 * SIZE);

            listed.await();
            cluster.client().submit(new Command.DeleteSnapshot("db", "monday"));

            Await.until("the old version is given up", 120, () -> liveBytes() == SIZE);
        }
    }
}
