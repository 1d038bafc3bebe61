package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.store.log.DeviceInspector;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumePolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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
            ServerFiles.corrupt(cluster.device(DAMAGED).resolve("log"), block, 0);
            cluster.start(DAMAGED);

            try (NbdClient client = cluster.connect(DAMAGED, "one")) {
                Await.until(
                        "a read finds the damage",
                        60,
                        () -> readsAndFindsDamage(cluster, client, block));
            }
            Await.until("the block is repaired", 60, () -> cluster.repairedBlocks() > 0);

            cluster.stop(DAMAGED);
            try (DeviceInspector device = DeviceInspector.open(cluster.device(DAMAGED))) {
                assertEquals(List.of(), device.verify());
            }
        }
    }

    private static boolean readsAndFindsDamage(TestCluster cluster, NbdClient clone, byte[] block)
            throws IOException {
        assertArrayEquals(block, clone.read(0, Blocks.SIZE));
        return cluster.count(DAMAGED, "scrub.blocks.bad") > 0;
    }

    /** Makes two clones, because a single one would be flattened. */
    private static void cloneAndDelete(TestCluster cluster, byte[] block) throws Exception {
        cluster.createVolume("base", 1 << 20);
        try (NbdClient client = cluster.connect(DAMAGED, "base")) {
            client.write(0, block);
            cluster.snapshot("base", "v1");
            client.write(0, new byte[Blocks.SIZE]);
        }
        for (String name : List.of("one", "two")) {
            cluster.cloneSnapshot("base", "v1", name, new VolumePolicy(2, 1));
        }
        Command delete = new Command.DeleteVolume("base", true, true).permanently();
        VolumeId base = cluster.row("base").id();
        cluster.done(delete);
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
