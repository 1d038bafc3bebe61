package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Counts what the size and the age of a volume cost its backups. */
class BackupGrowthTest {

    private static final int PARTS_OF_16_TIB = 131_072;
    private static final BackupMap.Part PART =
            new BackupMap.Part(new Place("maps", 0, 1), List.of("data"), 1);

    private final ModelBackups model = new ModelBackups();
    private final BackupMap map = new BackupMap();

    @Test
    void aTrimVisitsOnlyThePartsThatHadData() {
        map.parts().put(70_000, PART);
        List<Integer> visited = new ArrayList<>();
        ChangesByPart changes = new ChangesByPart(map, Set.of(), part -> visited.add(part.part()));
        changes.add(new SnapshotSource.Changed(0, PARTS_OF_16_TIB * Leaf.BYTES, false));
        changes.finish();
        assertEquals(List.of(70_000), visited);
    }

    @Test
    void aLargeMapIsRarelyStoredInCheckpoints() {
        IntStream.range(0, PARTS_OF_16_TIB).forEach(part -> map.parts().put(part, PART));
        try (NewPacks packs = new NewPacks(model.volumeStore())) {
            Checkpoints checkpoints = new Checkpoints(model.volumeStore(), packs, List.of());
            PackForm.Frame fillsAPack =
                    new PackForm.Frame(0, ByteBuffer.allocate(ModelBackups.PACK_BYTES));
            int due = 0;
            for (int pack = 0; pack < 4096; pack++) {
                packs.data(fillsAPack);
                due += checkpoints.isDue(map) ? 1 : 0;
            }
            assertEquals(4, due);
        }
    }

    @Test
    void threeYearsOfScatteredWritesLeaveFewPacksInAPart() {
        PackLimit limit = PackLimit.of(PARTS_OF_16_TIB);
        Leaf leaf = new Leaf();
        leaf.put(0, new Leaf.Piece(Leaf.BLOCKS, new Place("full", 0, 1), 0));
        int nights = 3 * 365;
        int sentAgain = 0;
        for (int night = 0; night < nights; night++) {
            BitSet upload = leaf.blocksIn(limit.excess(0, leaf));
            sentAgain += upload.cardinality();
            upload.set(night);
            for (Span span : Span.of(upload)) {
                leaf.put(
                        span.first(),
                        new Leaf.Piece(span.count(), new Place("night-" + night, 0, 1), 0));
            }
            assertTrue(leaf.packs().size() <= 65);
        }
        assertTrue(sentAgain < 2 * nights, "sent again: " + sentAgain);
    }

    @Test
    void aRestoreContinuesWhereItsTargetIsComplete() {
        model.volume.write(0, 0, 1).write(1, 0, 1).write(2, 0, 1);
        Set<Long> written = new HashSet<>();
        List<Long> complete = new ArrayList<>();
        RestoreTarget target =
                new RestoreTarget() {
                    @Override
                    public long resumesAt() {
                        return Leaf.BYTES;
                    }

                    @Override
                    public void write(long offset, byte[] data, int from, int count) {
                        assertTrue(complete.stream().allMatch(end -> end <= offset));
                        written.add(offset);
                    }

                    @Override
                    public void completeBelow(long offset) {
                        complete.add(offset);
                    }

                    @Override
                    public void flush() {}
                };
        model.backups().restoreTo(model.create("monday"), target, false, _ -> {});
        assertEquals(Set.of(Leaf.BYTES, 2 * Leaf.BYTES), written);
        assertEquals(List.of(2 * Leaf.BYTES, ModelVolume.SIZE), complete);
    }
}
