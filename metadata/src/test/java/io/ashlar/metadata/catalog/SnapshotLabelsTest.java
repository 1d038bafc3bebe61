package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.table.Schema;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SnapshotLabelsTest {
    private final ApiCluster cluster = new ApiCluster();

    private static Command label(String key) {
        return new Command.LabelSnapshot(
                "s", new Command.SetLabels("db", Map.of(key, "1"), Set.of()));
    }

    @Test
    void labelsSurviveARaceAndAnExportAndEndWithTheirSnapshot() {
        cluster.snapshot(cluster.make("db"));
        Event late = cluster.plan(label("b"));
        cluster.accepted(label("a"));
        assertFalse(cluster.applies(late));
        assertEquals(
                Map.of("a", "1"),
                cluster.imported().table(Schema.SNAPSHOT_LABELS).rows().getFirst().labels());

        cluster.accepted(new Command.DeleteVolume("db", false, true).permanently());
        assertFalse(cluster.applies(late));
        assertEquals(List.of(), cluster.tables.table(Schema.SNAPSHOT_LABELS).rows());
    }
}
