package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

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

    private void assertFails(int code, String line, String part) {
        assertEquals(code, run(line), out + err);
        assertTrue(err.contains(part), err);
    }

    @Override
    JsonNode json(String line) throws IOException {
        return super.json("-o json " + line);
    }

    @Test
    void schedulesRunsAndRemovesBackups() throws IOException {
        String schedule =
                "backup schedule --label tier=gold --every 1d --store /b --keep-daily 7 --drill-every 1w";
        succeeds(schedule, "warning: no volume has the labels tier=gold");
        assertFails(1, "backup run --label tier=gold", "no volume has the labels");

        succeeds("volume label data tier=gold team=a");
        succeeds(schedule, "data", "every 1d to /b, drill every 1w", "7 daily", "1 scheduled");
        JsonNode list = json("backup schedules");
        assertEquals("gold", list.at("/selectors/0/labels/tier").asText());
        assertEquals(catalog.job().id(), list.at("/selectors/0/schedules/0").asLong());
        assertEquals(catalog.job().id(), list.at("/schedules/0/id").asLong());
        assertEquals(1, json("backup schedules --label team=a").get("selectors").size());
        assertEquals(0, json("backup schedules --label team=b").get("schedules").size());
        assertEquals(0, json("snapshot schedules").get("selectors").size());

        catalog.submit(new Command.RegisterRunner(1, "r1"));
        succeeds("volume label log team=a");
        assertFails(1, "backup run --label team=a", "no backup schedule has volume 'log'");
        succeeds("backup run --label tier=gold", "idle");
        assertEquals(2, catalog.job().state().epoch());

        assertFails(1, "backup unschedule data", "backup unschedule --label tier=gold");
        assertFails(1, "backup unschedule --label tier=gold --store /c", "no backup selector has");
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
        assertFails(1, unschedule, "1 of the selector's snapshots cannot be deleted");
        refusal.end();
        succeeds(unschedule);

        assertEquals(
                List.of(json("snapshot schedules").at("/schedules/0/id").asLong()),
                catalog.snapshots().stream().map(SnapshotRow::schedule).toList());
    }

    @Test
    void needsEitherNamesOrLabels() {
        assertFails(2, "snapshot schedule --every 1h --keep 1", "--label");
        assertFails(2, "snapshot unschedule data --label a=b", "not both");
        assertFails(2, "backup run", "--label");
        assertNotEquals(0, run("backup schedule --label tier --every 1h --store /b"));
        assertTrue(err.contains("'tier' is not KEY=VALUE"), err);
    }
}
