package io.ashlar.ops.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import tools.jackson.databind.JsonNode;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.explain.Overview;
import io.ashlar.ops.report.ExplainReport;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Tests the console's data, and the queries that it costs. */
class ClusterWatchTest {

    private final AtomicLong now = new AtomicLong();
    private final MemoryCluster cluster = MemoryCluster.withMarkup();
    private final ConsoleSite site = new ConsoleSite(new ClusterWatch(cluster, List::of, now::get));

    private JsonNode get(String path) throws IOException {
        return Json.MAPPER.readTree(site.data(path).orElseThrow().bytes(false));
    }

    private JsonNode list(String after, String filter) throws IOException {
        byte[] text = (after + "\n" + filter).getBytes(UTF_8);
        return get("/list/" + Base64.getUrlEncoder().withoutPadding().encodeToString(text));
    }

    private void create(int count) {
        for (int i = 0; i < count; i++) {
            cluster.create("volume-" + i, 3);
        }
    }

    @Test
    void thePagesHaveEveryVolumeOnceWithTheLeastHealthyFirst() throws IOException {
        create(2 * VolumePage.ROWS - 3);
        List.of("x", "y", "z").forEach(name -> cluster.create(name, 1));
        cluster.submit(new Command.ExpireServer(new ServerId("server-1"), 1));

        JsonNode first = list("", "");
        JsonNode second = list(first.get("next").asString(), "");

        assertEquals(VolumePage.ROWS, second.get("skipped").asInt());
        assertTrue(second.get("next").isNull());
        List<String> names = new ArrayList<>(first.findValuesAsString("name"));
        names.addAll(second.findValuesAsString("name"));
        assertEquals(2 * VolumePage.ROWS, names.size());
        assertEquals(names.size(), names.stream().distinct().count());
        assertEquals("unavailable", first.at("/volumes/0/health").asString());
        assertEquals("healthy", second.findValuesAsString("health").getLast());
    }

    @Test
    void aSearchNeedsAllItsWords() throws IOException {
        create(30);
        assertEquals(11, list("", " ME-2  Healthy").get("matching").asInt());
        JsonNode none = list("", "me-2 degraded");
        assertEquals(0, none.get("matching").asInt());
        assertEquals(30, none.get("total").asInt());
    }

    @Test
    void aSearchFindsLabels() throws IOException {
        create(3);
        cluster.submit(new Command.SetLabels("volume-1", Map.of("team", "Zürich/../?"), Set.of()));
        assertEquals(List.of("volume-1"), list("", "team=zürich/../?").findValuesAsString("name"));
    }

    @Test
    void theSiteHasNoCompleteListAndRefusesMalformedSearches() {
        for (String path :
                List.of(
                        "/volumes.json",
                        "/list/",
                        "/list/%",
                        "/list/YQ",
                        "/last-backups/",
                        "/last-backups/db",
                        "/last-backups/1" + ",1".repeat(VolumePage.ROWS),
                        "/list/" + "CgoK".repeat(600))) {
            assertEquals(Optional.empty(), site.data(path), path);
        }
    }

    @Test
    void theStateOfAHealthyClusterListsNoVolumes() throws IOException {
        create(3);
        assertEquals(3, get("/state.json").at("/cluster/status/volumes").asInt());
        assertEquals(0, cluster.asked(Query.ListVolumes.class));
    }

    @Test
    void aLargeClusterIsListedLessOftenButAtOnceAfterAFault() throws IOException {
        create(2 * CachedQuery.ROWS_PER_SECOND);
        get("/state.json");
        list("", "");
        long once = cluster.asked(Query.ListVolumes.class);
        now.addAndGet(CachedQuery.FRESH_NANOS);
        list("", "");
        assertEquals(once, cluster.asked(Query.ListVolumes.class));

        cluster.submit(new Command.ExpireServer(new ServerId("server-1"), 1));
        JsonNode state = get("/state.json").get("cluster");
        assertEquals(2 * CachedQuery.ROWS_PER_SECOND, state.at("/unhealthy/degraded").asInt());
        assertEquals("degraded", list("", "").at("/volumes/0/health").asString());

        long afterFault = cluster.asked(Query.ListVolumes.class);
        now.addAndGet(CachedQuery.FRESH_NANOS);
        get("/state.json");
        assertEquals(afterFault, cluster.asked(Query.ListVolumes.class));
        now.addAndGet(CachedQuery.FRESH_NANOS);
        list("", "");
        assertEquals(afterFault + once, cluster.asked(Query.ListVolumes.class));
    }

    @Test
    void theDiagnosisIsThatOfTheCommandLine() throws IOException {
        create(3 * Overview.MAX_EXAMINED);
        List.of("x", "y", "z").forEach(name -> cluster.create(name, 1));
        cluster.submit(new Command.ExpireServer(new ServerId("server-1"), 1));
        Overview all = Overview.ask(cluster, List::of);

        JsonNode state = get("/state.json").get("cluster");

        assertEquals(
                Json.MAPPER.readTree(
                        Json.line(new ExplainReport(all.troubles(), all.unexplained()))),
                state.get("explain"));
        assertEquals(1, state.at("/unhealthy/unavailable").asInt());
    }

    @Test
    void theNewestSnapshotsComeFromAllPages() throws IOException {
        int count = 1001;
        create(count);
        for (int i = 0; i < count; i++) {
            cluster.snapshot("volume-" + i, "s", 1000L + i);
        }
        JsonNode summary = get("/snapshots.json");
        assertEquals(count, summary.get("total").asInt());
        assertEquals(SnapshotSummary.SHOWN, summary.get("newest").size());
        assertEquals("volume-1000", summary.at("/newest/0/volume").asString());
    }

    @Test
    void tellsTheLastBackupsOfTheListedVolumes() throws IOException {
        create(2);
        cluster.snapshot("volume-1", "monday", 1);
        SnapshotRow snapshot = cluster.volume("volume-1").snapshots().getFirst();
        BackupRow backup =
                new BackupRow(snapshot.volume(), snapshot.id(), 1, "/backups", "monday", List.of());
        cluster.submit(new Command.RecordBackup(backup, 0, 0));

        String ids = String.join(",", list("", "").findValuesAsString("id"));

        assertEquals(
                "{\"" + snapshot.volume().value() + "\":1}",
                get("/last-backups/" + ids).toString());
    }

    @Test
    void anOverdueBackupComesFirst() throws IOException {
        create(BackupSummary.SHOWN + 1);
        for (int i = 0; i < BackupSummary.SHOWN; i++) {
            cluster.schedule("volume-" + i, "/backups", System.currentTimeMillis());
        }
        cluster.schedule("volume-" + BackupSummary.SHOWN, "/backups", 1);

        JsonNode summary = get("/backups.json");

        assertEquals(BackupSummary.SHOWN + 1, summary.get("total").asInt());
        assertEquals(1, summary.get("failing").asInt());
        assertEquals(BackupSummary.SHOWN, summary.at("/first/schedules").size());
        assertEquals("volume-20", summary.at("/first/schedules/0/volumes/0").asString());
        assertEquals(0, cluster.asked(Query.ListVolumes.class));
    }
}
