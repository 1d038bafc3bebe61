package io.ashlar.dataplane.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.coordinator.CopyBudget;
import io.ashlar.dataplane.coordinator.ListPermits;
import io.ashlar.metadata.model.ClusterSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CopyShareTest {

    /** A coordinator needs a usable share at its start, or no volume could be taken over. */
    @Test
    void theSmallestShareOfTheSmallestBudgetIsUsable() {
        CopyShare share = new CopyShare(256 << 20);
        assertEquals(256 << 20, share.forOneVolume());
        share.share(ClusterSettings.LEAST_COPY_RATE / 16);
        for (int i = 0; i < 100; i++) {
            share.copying(true);
        }
        assertTrue(new CopyBudget(share.forOneVolume(), 0, new ListPermits()).take(4096, 0));
    }

    @Test
    void aSmallerShareAppliesAtOnceAndALargerOneAtTheThirdOffer() {
        CopyShare share = new CopyShare(256 << 20);
        List<Long> used = new ArrayList<>();
        for (long mib : List.of(8L, 64L, 64L, 64L, 32L, 0L, 0L, 0L, 4L)) {
            share.offered(mib << 20);
            used.add(share.forOneVolume() >> 20);
        }
        assertEquals(List.of(8L, 8L, 8L, 64L, 32L, 32L, 32L, 256L, 4L), used);
    }

    @Test
    void asksForAShareWhileItCopiesAndBetweenCopies() {
        CopyShare share = new CopyShare(256 << 20);
        assertFalse(share.pollDemand());
        share.copying(true);
        assertTrue(share.pollDemand());
        share.copying(false);
        assertEquals(
                11, Stream.generate(share::pollDemand).limit(100).filter(asks -> asks).count());
    }
}
