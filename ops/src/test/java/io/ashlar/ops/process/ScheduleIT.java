package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/** Checks that a schedule takes and deletes its own snapshots, and keeps manual ones. */
@ExtendWith(OnSharedCluster.class)
@Tag("long")
class ScheduleIT {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static List<String> snapshots(LocalCluster cluster, String volume) {
        JsonNode all = cluster.ashlarJson("snapshot", "list", volume, "-o", "json");
        List<String> taken = new ArrayList<>();
        for (JsonNode snapshot : all.get("snapshots")) {
            if (snapshot.get("state").asString().equals("taken")) {
                taken.add(snapshot.get("name").asString());
            }
        }
        return taken;
    }

    @Test
    void snapshotsComeAndGoByThemselves(LocalCluster cluster) {
        cluster.createVolume("tables", "8MiB");
        cluster.createVolume("journal", "8MiB");
        cluster.ashlar("snapshot", "create", "tables@mine");
        cluster.ashlar("snapshot", "schedule", "tables,journal", "--every", "2s", "--keep", "3");
        List<String> first =
                Await.until(
                        "the first are taken",
                        LIMIT,
                        () -> snapshots(cluster, "tables"),
                        names -> names.size() > 1);
        List<String> later =
                Await.until(
                        "the first has gone",
                        LIMIT,
                        () -> snapshots(cluster, "tables"),
                        names -> !names.contains(first.get(1)));
        assertEquals("mine", later.getFirst());
        assertTrue(later.size() <= 5, later.toString()); // one just taken, one about to be deleted
        List<String> scheduled = later.subList(1, later.size());
        assertEquals(scheduled.stream().sorted().toList(), scheduled);

        cluster.ashlar("snapshot", "unschedule", "tables,journal", "--snapshots", "--yes");
        Await.until(
                "only what was taken by hand stays",
                LIMIT,
                () -> snapshots(cluster, "tables"),
                List.of("mine")::equals);
        assertEquals(List.of(), snapshots(cluster, "journal"));
    }
}
