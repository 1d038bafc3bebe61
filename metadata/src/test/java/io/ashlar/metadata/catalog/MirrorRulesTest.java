package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the rules for a volume's mirrors. */
class MirrorRulesTest {

    private static final VolumePolicy PLAIN = new VolumePolicy(3, 1);

    @Test
    void theMinimumOfCopiesIsAtMostTheNumberOfMirrors() {
        assertThrows(IllegalArgumentException.class, () -> PLAIN.withMinCopies(4));
        assertThrows(IllegalArgumentException.class, () -> PLAIN.withMinCopies(-1));
        assertEquals(2, PLAIN.withMinCopies(3).withMirrors(2).minCopies());
    }

    @Test
    void classNamesIgnoreLetterCase() {
        assertEquals(new DeviceClass("nvme"), new DeviceClass("NVMe"));
        assertEquals(Optional.empty(), DeviceClass.parseRequirement("Any"));
        for (String bad : List.of("", "ANY", "a b", "-x", "x".repeat(33))) {
            assertThrows(IllegalArgumentException.class, () -> new DeviceClass(bad));
        }
    }
}
