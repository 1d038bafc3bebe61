package io.ashlar.ops.report;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.ServerReport;
import io.ashlar.ops.action.volume.VolumePublication;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what {@code volume show} says about a read-only publication during an upgrade. */
class PublishedVolumeReportTest {

    private final MemoryCluster catalog = new MemoryCluster(() -> 1_000);

    private void runs(int abilities) {
        catalog.heartbeat(1, ServerReport.NONE.withAbilities(abilities));
    }

    private VolumeReport show() {
        return VolumeReport.of(catalog.volume("db")).withEnforcement(catalog);
    }

    @Test
    void namesAServerThatDoesNotEnforceIt() {
        catalog.register(1, "s1", "zone", device(1, "/disk", 1L << 40));
        runs(ServerReport.ENCRYPTION);
        catalog.create("db", 1);
        String export = new VolumePublication(catalog, "db").publish("node:a", true, false);

        assertEquals(
                List.of(new VolumeReport.Publication("node:a", export, true)),
                show().publications());
        assertTrue(show().text().contains("until they are upgraded: s1"), show()::text);

        runs(ServerReport.ABILITIES);
        assertEquals(List.of(), show().readOnlyNotEnforcedBy());
    }
}
