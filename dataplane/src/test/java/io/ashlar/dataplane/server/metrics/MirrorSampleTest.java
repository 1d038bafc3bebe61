package io.ashlar.dataplane.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.model.ServerLoad.MirrorSize;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MirrorSampleTest {

    @Test
    void alwaysHasTheLargestMirrorsAndInTimeAllThatHoldData() {
        Map<MirrorId, Long> sizes = new HashMap<>();
        for (long i = 0; i <= 20; i++) {
            sizes.put(new MirrorId(1 + i), i);
        }
        Set<Long> seen = new HashSet<>();
        for (int round = 0; round < 4; round++) {
            List<Long> sample =
                    MirrorSample.of(sizes, 8, round).stream()
                            .map(MirrorSize::allocatedBytes)
                            .toList();
            assertEquals(8, sample.size());
            assertEquals(List.of(20L, 19L, 18L, 17L), sample.subList(0, 4));
            seen.addAll(sample);
        }
        assertEquals(20, seen.size());
        assertFalse(seen.contains(0L));
    }
}
