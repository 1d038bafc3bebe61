package io.ashlar.ops.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.health.ExplainReport;
import io.ashlar.ops.health.Overview;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests the console's data, and the queries that it costs. */
class ClusterWatchTest {

    private final AtomicLong now = new AtomicLong();
    private final MemoryCluster cluster = MemoryCluster.withMarkup();
    private final ConsoleSite site = new ConsoleSite(new ClusterWatch(cluster, List::of, now::get));

    private JsonNode get(String path) throws IOException {
        return Json.MAPPER.readTree(site.data(path).orElseThrow().bytes(false));
    }

    private void create(int count) {
        for (int i = 0; i < count; i++) {
            cluster.create("volume-" + i, 3);
        }
    }

    @Test
    void theSiteHasNoCompleteListAndRefusesMalformedIds() {
        for (String path :
                List.of(
                        "/volumes.json",
                        "/last-backups/",
                        "/last-backups/db",
                        "/last-backups/1" + ",1".repeat(ConsoleSite.MAX_IDS))) {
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
        now.addAndGet(CachedQuery.FRESH_NANOS);

        cluster.submit(new Command.ExpireServer(new ServerId("server-1"), 1));
        JsonNode state = get("/state.json").get("cluster");
        assertEquals(2 * CachedQuery.ROWS_PER_SECOND, state.at("/unhealthy/degraded").asInt());

        long afterFault = cluster.asked(Query.ListVolumes.class);
        now.addAndGet(CachedQuery.FRESH_NANOS);
        get("/state.json");
        assertEquals(afterFault, cluster.asked(Query.ListVolumes.class));
        now.addAndGet(CachedQuery.FRESH_NANOS);
        get("/state.json");
        assertEquals(2 * afterFault, cluster.asked(Query.ListVolumes.class));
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

        String ids =
                cluster.volume("volume-0").volume().id().value() + "," + snapshot.volume().value();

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
