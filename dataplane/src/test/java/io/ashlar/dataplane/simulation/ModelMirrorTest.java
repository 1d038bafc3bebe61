package io.ashlar.dataplane.simulation;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.MirrorLabel;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ModelMirrorTest {

    /**
     * A forced promotion cannot read a block, and the disk recovers before the activation (H23).
     */
    @Test
    void aStaleBlockThatWasRottenIsExcusedAndNoOther() {
        MirrorLabel label =
                new MirrorLabel(
                        World.CLUSTER,
                        new VolumeId(1),
                        "v",
                        1 << 20,
                        new ExtentId(1),
                        0,
                        Blocks.PER_PAGE,
                        Optional.empty(),
                        Optional.empty());
        ModelMirror mirror = new ModelMirror(new MirrorId(1), label, false);
        mirror.rot(1, true);
        mirror.rot(1, false);
        BlockSet stale = new BlockSet();
        stale.add(new BlockRange(0, 3));
        mirror.apply(new JournalRecord.ResyncStart(Position.START, stale, List.of()));

        mirror.rot(2, true);
        mirror.rot(2, false);

        assertArrayEquals(new int[] {0, 1}, BlockSet.indexes(mirror.readableStale().mask(0)));
    }
}
