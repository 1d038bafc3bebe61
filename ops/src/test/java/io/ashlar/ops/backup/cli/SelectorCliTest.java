package io.ashlar.ops.backup.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests the schedule commands with {@code --label}. */
class SelectorCliTest extends CommandRunner {

    private final MemoryCluster catalog = MemoryCluster.withTwoVolumes();

    SelectorCliTest() {
        connectTo(catalog);
        catalog.on(Command.RequestJob.class).after((request, _) -> runJob(request));
    }

    private void runJob(Command.RequestJob request) {
        catalog.start(1);
        catalog.submit(new Command.EndJob(request.job(), request.epoch() + 1, true, ""));
    }

    @Override
    public JsonNode json(String line) throws IOException {
        return super.json("-o json " + line);
    }

    @Test
    void schedulesRunsAndRemovesBackups() throws IOException {
        String schedule =
                "backup schedule --label tier=gold --every 1d --store /b --keep-daily 7 --drill-every 1w";
        succeeds(schedule, "warning: no volume has the labels tier=gold");
        fails("no volume has the labels", "backup run --label tier=gold");

        succeeds("volume label data tier=gold team=a");
        succeeds(schedule, "data", "every 1d to /b, drill every 1w", "7 daily", "1 scheduled");
        JsonNode list = json("backup schedules");
        assertEquals("gold", list.at("/selectors/0/labels/tier").asString());
        assertEquals(catalog.job().id(), list.at("/selectors/0/schedules/0").asLong());
        assertEquals(catalog.job().id(), list.at("/schedules/0/id").asLong());
        assertEquals(1, json("backup schedules --label team=a").get("selectors").size());
        assertEquals(0, json("backup schedules --label team=b").get("schedules").size());
        assertEquals(0, json("snapshot schedules").get("selectors").size());

        catalog.submit(new Command.RegisterRunner(1, "r1"));
        succeeds("volume label log team=a");
        fails("no backup schedule has volume 'log'", "backup run --label team=a");
        succeeds("backup run --label tier=gold", "idle");
        assertEquals(2, catalog.job().state().epoch());

        fails("backup unschedule --label tier=gold", "backup unschedule data");
        fails("no backup selector has", "backup unschedule --label tier=gold --store /c");
        succeeds("backup unschedule --label tier=gold", "unscheduled tier=gold");
        assertEquals(0, json("backup schedules").get("schedules").size());
        succeeds("events", "selector tier=gold no longer schedules backups to /b");
    }

    @Test
    void deletesOnlyTheSnapshotsOfSchedulesThatEnd() throws IOException {
        succeeds("volume label data tier=gold");
        succeeds("volume label log tier=gold team=a");
        succeeds("snapshot schedule --label team=a --every 1h --keep 2");
        JsonNode list = json("snapshot schedule --label tier=gold --every 1h --keep 24");
        for (JsonNode schedule : list.get("schedules")) {
            catalog.submit(new Command.FireSchedule(schedule.get("id").asLong(), 1, 1));
        }
        assertEquals(2, catalog.snapshots().size());

        String unschedule = "snapshot unschedule --label tier=gold --snapshots --yes";
        var refusal = catalog.on(Command.DeleteSnapshot.class).refuse(ErrorCode.HELD, "it is held");
        fails("1 of the selector's snapshots cannot be deleted", unschedule);
        refusal.end();
        succeeds(unschedule);

        assertEquals(
                List.of(json("snapshot schedules").at("/schedules/0/id").asLong()),
                catalog.snapshots().stream().map(SnapshotRow::schedule).toList());
    }

    @Test
    void needsEitherNamesOrLabels() {
        fails(2, "--label", "snapshot schedule --every 1h --keep 1");
        fails(2, "not both", "snapshot unschedule data --label a=b");
        fails(2, "--label", "backup run");
        assertNotEquals(0, run("backup schedule --label tier --every 1h --store /b"));
        assertTrue(err.contains("'tier' is not KEY=VALUE"), err);
    }
}
