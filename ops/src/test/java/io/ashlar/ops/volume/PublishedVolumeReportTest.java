package io.ashlar.ops.volume;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.ops.testing.MemoryCluster;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests what {@code volume show} says about a publication. */
class PublishedVolumeReportTest {

    private final MemoryCluster catalog = new MemoryCluster(() -> 1_000);

    @Test
    void listsAReadOnlyPublication() {
        catalog.register(1, "s1", "zone", device(1, "/disk", 1L << 40));
        catalog.create("db", 1);
        String export = new VolumePublication(catalog, "db").publish("node:a", true, false);

        assertEquals(
                List.of(new VolumeReport.Publication("node:a", export, true, Optional.empty())),
                VolumeReport.of(catalog.volume("db")).publications());
    }
}
