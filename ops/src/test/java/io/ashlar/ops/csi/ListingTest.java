package io.ashlar.ops.csi;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.csi.message.Volume.Condition;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ListingTest {

    private static Condition with(int reachable) {
        return Listing.condition(
                new VolumePolicy(3, 1).withMinCopies(2),
                Optional.of(new VolumeHealth(3, reachable)));
    }

    @Test
    void theConditionSaysWhatIsBlocked() {
        assertFalse(with(3).abnormal());
        assertEquals(new Condition(true, "2 of 3 mirrors are in sync and reachable"), with(2));
        assertEquals(
                new Condition(
                        true,
                        "1 of 3 mirrors are in sync and reachable; writes are blocked until there are 2"),
                with(1));
        assertEquals(
                new Condition(true, "no in-sync mirror is reachable; I/O is blocked"), with(0));
    }
}
