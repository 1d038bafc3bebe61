package io.ashlar.dataplane.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.coordinator.CopyBudget;
import io.ashlar.metadata.model.ClusterSettings;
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
        assertTrue(new CopyBudget(share.forOneVolume(), 0).take(4096, 0));
    }
}
