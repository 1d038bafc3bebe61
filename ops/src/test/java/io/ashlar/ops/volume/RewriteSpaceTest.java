package io.ashlar.ops.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

class RewriteSpaceTest {

    /** Otherwise a restore would expect to free their plain size, and run out of space. */
    @Test
    void compressedBlocksCountAlthoughTheSettingIsOff() {
        MemoryCluster cluster = MemoryCluster.withTwoVolumes();
        VolumeView db = cluster.create("db", 1);
        MirrorSpace space =
                new MirrorSpace(
                        db.extents().getFirst().mirrors().getFirst(),
                        true,
                        List.of(),
                        List.of(new MirrorSpace.Span(0, 0, 1 << 20)),
                        700_000);
        cluster.ask(
                new Query.ReportSizes(
                        cluster.process(1).server(),
                        1,
                        0,
                        List.of(space),
                        List.of(MemoryCluster.deviceId(1))));

        assertEquals(700_000, RewriteSpace.maxSavedBytes(cluster, db.volume()));
    }
}
