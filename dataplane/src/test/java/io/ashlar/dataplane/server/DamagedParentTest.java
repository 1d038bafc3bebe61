package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.store.log.DeviceInspector;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Damages an old version of a clone's deleted parent, which has no client and no coordinator. */
@Timeout(180)
@Tag("long")
final class DamagedParentTest {

    private static final String DAMAGED = "server-1";

    @Test
    void aReadOfTheCloneRepairsItThoughTheScrubIsOff(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            byte[] block = TestValues.random(1, Blocks.SIZE);
            cloneAndDelete(cluster, block);
            cluster.stop(DAMAGED);
            ServerFiles.corrupt(cluster.device(DAMAGED).resolve("log"), block);
            cluster.start(DAMAGED);

            try (NbdClient client = cluster.connect(DAMAGED, "one")) {
                Await.until(
                        "a read finds the damage",
                        60,
                        () -> readsAndFindsDamage(cluster, client, block));
            }
            Await.until("the block is repaired", 60, () -> repaired(cluster) > 0);

            cluster.stop(DAMAGED);
            try (DeviceInspector device = DeviceInspector.open(cluster.device(DAMAGED))) {
                assertEquals(List.of(), device.verify());
            }
        }
    }

    private static boolean readsAndFindsDamage(TestCluster cluster, NbdClient clone, byte[] block) {
        try {
            assertArrayEquals(block, clone.read(0, Blocks.SIZE));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return cluster.count(DAMAGED, "scrub.blocks.bad") > 0;
    }

    private static long repaired(TestCluster cluster) {
        return cluster.names().stream()
                .mapToLong(server -> cluster.count(server, "coordinator.blocks.repaired"))
                .sum();
    }

    /** Makes two clones, because a single one would be flattened. */
    private static void cloneAndDelete(TestCluster cluster, byte[] block) throws Exception {
        cluster.createVolume("base", 1 << 20);
        try (NbdClient client = cluster.connect(DAMAGED, "base")) {
            client.write(0, block);
            List<Command.WantedSnapshot> wanted = List.of(new Command.WantedSnapshot("base", "v1"));
            cluster.client().submit(new Command.PlanSnapshots(UUID.randomUUID(), wanted, 0));
            Await.until(
                    "the snapshot is taken",
                    60,
                    () ->
                            cluster.client().ask(new Query.ShowVolume("base"))
                                            instanceof Answer.Volume base
                                    && base.view().snapshots().stream()
                                            .anyMatch(SnapshotRow::taken));
            client.write(0, new byte[Blocks.SIZE]);
        }
        for (String name : List.of("one", "two")) {
            Command clone =
                    new Command.CloneSnapshot(
                            UUID.randomUUID(), "base", "v1", name, 0, new VolumePolicy(2, 1));
            assertInstanceOf(Answer.Volume.class, cluster.client().submit(clone));
        }
        Command delete = new Command.DeleteVolume("base", true, true);
        VolumeId base =
                ((Answer.Volume) cluster.client().ask(new Query.ShowVolume("base")))
                        .view()
                        .volume()
                        .id();
        assertEquals(new Answer.Done(), cluster.client().submit(delete));
        // A server that stops during the trim needs a resync, which would replace the damaged
        // block.
        Await.until(
                "the deleted volume is idle",
                60,
                () ->
                        cluster.client().ask(new Query.ReadVolume(base))
                                        instanceof Answer.Volume found
                                && found.view().volume().trimmed()
                                && found.view().volume().lease().holder().isEmpty()
                                && found.view().extents().getFirst().inSync().size() == 3);
    }
}
