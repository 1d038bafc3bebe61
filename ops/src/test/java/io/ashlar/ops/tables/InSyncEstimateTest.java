package io.ashlar.ops.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.coordinator.SharedHistory;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.ops.tables.ModelExtent.Change;
import io.ashlar.ops.tables.ModelExtent.Copy;
import io.ashlar.ops.tables.ServerWords.MirrorWords;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Checks that each mirror declared in sync by a rebuild has every acknowledged write, unless a
 * doubt is reported.
 */
class InSyncEstimateTest {

    private static final int SEEDS = 20_000;

    private static InSyncEstimate judge(ModelExtent extent) {
        return InSyncEstimate.of(extent.copies.stream().map(Copy::words).toList());
    }

    private static void checkHolds(Copy copy, List<Change> acknowledged, String seed) {
        assertTrue(copy.changes.size() >= acknowledged.size(), seed);
        assertEquals(acknowledged, copy.changes.subList(0, acknowledged.size()), seed);
    }

    /** A resyncing mirror copies the changes that are not in the shared history. */
    private static void checkShares(Copy other, Copy source, InSyncEstimate estimate, String seed) {
        Position last = other.last();
        long shared = SharedHistory.lastShared(last, estimate.history());
        int both = (int) Math.min(shared, source.changes.size());
        assertEquals(source.changes.subList(0, both), other.changes.subList(0, both), seed);
    }

    @Test
    void inSyncMirrorsHaveEveryAcknowledgedWrite() {
        int certain = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            ModelExtent extent = new ModelExtent(seed, 1 + (int) (seed % 3));
            for (int i = 0; i < 5 + seed % 40; i++) {
                extent.step();
            }
            InSyncEstimate estimate = judge(extent);
            assertFalse(estimate.doubts().toString().contains("disagree"), "seed " + seed);
            if (!estimate.doubts().isEmpty()) {
                continue;
            }
            certain++;
            Set<Long> inSync =
                    estimate.inSync().stream().map(MirrorWords::id).collect(Collectors.toSet());
            String which = "seed " + seed;
            Copy source =
                    extent.copies.stream()
                            .filter(copy -> inSync.contains(copy.id))
                            .findFirst()
                            .orElseThrow();
            for (Copy copy : extent.copies) {
                if (inSync.contains(copy.id)) {
                    assertFalse(copy.stale, which);
                    checkHolds(copy, extent.acknowledged, which);
                    assertEquals(source.changes, copy.changes, which);
                } else if (!copy.stale) {
                    checkShares(copy, source, estimate, which);
                }
            }
        }
        assertTrue(certain > SEEDS / 2, "too often in doubt to say anything: " + certain);
    }

    private static MirrorWords mirror(long id, Position last, long accepted, long... inSync) {
        return mirrorWithSet(5, id, last, accepted, inSync);
    }

    private static MirrorWords mirrorWithSet(
            long setVersion, long id, Position last, long accepted, long... inSync) {
        return new MirrorWords(
                id,
                1,
                "db",
                1 << 20,
                1,
                0,
                1 << 20,
                last,
                accepted,
                false,
                0,
                setVersion,
                java.util.Arrays.stream(inSync).boxed().toList(),
                List.of(new Position(3, 1)),
                List.of(),
                "",
                List.of());
    }

    @Test
    void aMissingMemberIsADoubt() {
        Position last = new Position(3, 9);
        InSyncEstimate estimate =
                InSyncEstimate.of(
                        List.of(mirror(1, last, 3, 1, 2, 3), mirror(2, last, 3, 1, 2, 3)));
        assertEquals(1, estimate.doubts().size());
        assertTrue(estimate.doubts().getFirst().contains("mirror 3"), estimate.toString());
    }

    /** Mirror 2 may have joined after mirror 3, and then have been the only member. */
    @Test
    void aMissingMemberOfAnEarlierSetIsADoubt() {
        Position last = new Position(3, 9);

        InSyncEstimate estimate =
                InSyncEstimate.of(
                        List.of(mirror(1, last, 3, 1, 2, 3), mirrorWithSet(8, 3, last, 3, 1, 3)));

        assertEquals(1, estimate.doubts().size(), estimate.toString());
        assertTrue(estimate.doubts().getFirst().contains("mirror 2"), estimate.toString());
    }

    @Test
    void mirrorsThatHeardOfDifferentSetsInOneEpochDisagree() {
        Position last = new Position(3, 9);
        InSyncEstimate estimate =
                InSyncEstimate.of(List.of(mirror(1, last, 3, 1), mirror(2, last, 3, 1, 2)));
        assertTrue(estimate.doubts().toString().contains("disagree"), estimate.toString());
        assertEquals(1, estimate.inSync().size());
    }
}
