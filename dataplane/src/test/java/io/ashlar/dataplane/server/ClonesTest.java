package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.DeviceInspector;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a clone starts with its parent snapshot's data, changes independently, and outlives
 * its parent.
 */
@Timeout(120)
@Tag("long")
final class ClonesTest {

    private static final int SIZE = 4 << 20;

    @TempDir private Path directory;

    /** A clone and its parent belong to different shards. */
    private static void useShards(ServerSetup server) {
        server.shards = 3;
    }

    private static void clone(TestCluster cluster, String volume, String snapshot, String name) {
        cluster.cloneSnapshot(volume, snapshot, name, new VolumePolicy(2, 1));
    }

    @Test
    void aCloneChangesAloneAndOutlivesItsParent() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, ClonesTest::useShards)) {
            cluster.createVolume("db", SIZE);
            byte[] expected = TestValues.random(5, SIZE);
            Arrays.fill(expected, 3 << 20, SIZE, (byte) 0);
            try (NbdClient client = cluster.connect("server-1", "db")) {
                client.write(0, Arrays.copyOf(expected, 3 << 20));
                cluster.snapshot("db", "monday");
                client.write(0, new byte[SIZE]);
            }
            clone(cluster, "db", "monday", "test");
            try (NbdClient client = cluster.connect("server-2", "test")) {
                assertArrayEquals(expected, client.read(0, SIZE));
                byte[] change = TestValues.filled(9, 9000);
                client.write(700, change); // both ends are unaligned
                System.arraycopy(change, 0, expected, 700, change.length);
                client.trim(1 << 20, 1 << 20);
                Arrays.fill(expected, 1 << 20, 2 << 20, (byte) 0);
                assertArrayEquals(expected, client.read(0, SIZE));
                client.flush();
            }
            cluster.stop("server-2");
            try (NbdClient client = cluster.connect("server-3", "test")) {
                assertArrayEquals(expected, client.read(0, SIZE), "after a takeover");
                cluster.start("server-2"); // all mirrors are to have what is copied

                cluster.snapshot("test", "tuesday");
                clone(cluster, "test", "tuesday", "second");
                VolumeId db = cluster.row("db").id();
                cluster.done(new Command.DeleteVolume("db", true, true).permanently());
                flatten(cluster, "test");
                assertArrayEquals(
                        expected, cluster.read("server-1", "second", SIZE), "while it copies");
                Await.until(
                        "the tables show it", 120, () -> cluster.row("test").origin().isEmpty());
                assertInstanceOf(
                        Answer.Volume.class,
                        cluster.client().ask(new Query.ReadVolume(db)),
                        "for 'tuesday'");
                cluster.done(new Command.DeleteVolume("second", true, true).permanently());
                cluster.client().submit(new Command.DeleteSnapshot("test", "tuesday"));
                assertInstanceOf(
                        Answer.Rejected.class, cluster.client().ask(new Query.ReadVolume(db)));
                assertArrayEquals(expected, client.read(0, SIZE), "alone");
            }
        }
    }

    private static void flatten(TestCluster cluster, String volume) {
        Command flatten = new Command.FlattenVolume(cluster.row(volume).id());
        cluster.done(flatten);
    }

    /** The bytes that all devices together report as used. */
    private static long usedBytes(TestCluster cluster) {
        return cluster.deviceSpaces().stream().mapToLong(ServerReport.DeviceSpace::usedBytes).sum();
    }

    @Test
    void clonesOfADeletedVolumeShareItsSnapshotAndNothingElseIsKept() throws Exception {
        int size = 4 * SIZE;
        long allMirrors = 3L * size;
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("db", size);
            byte[] image = TestValues.random(6, size);
            try (NbdClient client = cluster.connect("server-1", "db")) {
                client.write(0, image);
                cluster.snapshot("db", "monday");
                client.write(0, NbdClient.nonZero(size));
                client.flush();
            }
            Await.until(
                    "both versions are stored", 120, () -> usedBytes(cluster) >= 2 * allMirrors);
            List<String> clones = List.of("a", "b", "c");
            clones.forEach(name -> clone(cluster, "db", "monday", name));
            VolumeId db = cluster.row("db").id();

            cluster.done(new Command.DeleteVolume("db", true, true).permanently());

            Await.until(
                    "the deleted volume is trimmed",
                    120,
                    () ->
                            ((Answer.Volume) cluster.client().ask(new Query.ReadVolume(db)))
                                    .view()
                                    .volume()
                                    .trimmed());
            try (NbdClient client = cluster.connect("server-2", "a")) {
                client.write(0, new byte[size]);
                assertArrayEquals(new byte[size], client.read(0, size), "zeros hide the parent");
            }
            assertArrayEquals(image, cluster.read("server-3", "b", size));
            Await.until(
                    "one version is left", 120, () -> usedBytes(cluster) < allMirrors * 11 / 10);
            clones.forEach(name -> assertTrue(cluster.row(name).origin().isPresent()));

            cluster.client().submit(new Command.DeleteVolume("a", true).permanently());
            cluster.client().submit(new Command.DeleteVolume("b", true).permanently());
            Await.until(
                    "the last clone releases the volume",
                    120,
                    () ->
                            cluster.client().ask(new Query.ReadVolume(db))
                                            instanceof Answer.Rejected rejected
                                    && rejected.code() == ErrorCode.NOT_FOUND);
            assertArrayEquals(image, cluster.read("server-1", "c", size));
        }
    }

    private static Optional<Lineage> labelled(TestCluster cluster, String server) {
        cluster.stop(server);
        try (DeviceInspector device = DeviceInspector.open(cluster.device(server))) {
            return device.stored().stream()
                    .map(StoredMirror::label)
                    .filter(label -> label.volumeName().equals("test"))
                    .findFirst()
                    .orElseThrow()
                    .lineage();
        }
    }

    @Test
    void aClonesLabelsHaveThePositionOfTheOriginsSnapshot() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("db", SIZE);
            cluster.snapshot("db", "monday");
            cluster.cloneSnapshot("db", "monday", "test", new VolumePolicy(3, 1));
            try (NbdClient client = cluster.connect("server-1", "test")) {
                client.flush();
            }
            List<ExtentCut> cuts = cluster.view("db").snapshots().getFirst().cuts();

            Lineage lineage = labelled(cluster, "server-1").orElseThrow();

            assertEquals(cuts.size(), lineage.originExtents());
            assertEquals(
                    new Position(cuts.getFirst().epoch(), cuts.getFirst().seq()),
                    lineage.originCut());
        }
    }

    @Test
    void aClonesLabelsLoseTheOriginInTheEpochThatCopiedIt() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("db", SIZE);
            cluster.snapshot("db", "monday");
            cluster.cloneSnapshot("db", "monday", "test", new VolumePolicy(3, 1));
            try (NbdClient client = cluster.connect("server-1", "test")) {
                client.flush();
                flatten(cluster, "test");
                Await.until("it is copied", 120, () -> cluster.row("test").origin().isEmpty());
            }
            Await.until("the epoch has ended", 120, () -> cluster.holder("test").isEmpty());

            assertEquals(Optional.of(Lineage.NONE), labelled(cluster, "server-1"));
        }
    }
}
