package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.runner.TestCatalog;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the schedule commands with {@code --label}. */
class SelectorCliTest implements MetadataClient {
    private final TestCatalog catalog = new TestCatalog();

    private boolean refusesDeletions;
    private String out = "";
    private String err = "";

    /** Acts as a runner for a requested run. */
    @Override
    public Answer submit(Command command) {
        if (refusesDeletions && command instanceof Command.DeleteSnapshot) {
            return new Answer.Rejected(ErrorCode.HELD, "it is held");
        }
        Answer answer = catalog.submit(command);
        if (command instanceof Command.RequestJob(long job, long epoch)) {
            catalog.start(1);
            catalog.submit(new Command.EndJob(job, epoch + 1, true, ""));
        }
        return answer;
    }

    @Override
    public Answer ask(Query query) {
        return catalog.ask(query);
    }

    @Override
    public void close() {}

    private int run(String line) {
        StringWriter output = new StringWriter();
        StringWriter errors = new StringWriter();
        String[] words = line.split(" ", -1);
        int code =
                Ashlar.commandLine(
                                InMemoryGroup.of(this),
                                Map.of(Session.GROUP_VARIABLE, "127.0.0.1:1"),
                                new PrintWriter(output, true),
                                new PrintWriter(errors, true),
                                words)
                        .execute(words);
        out = output.toString();
        err = errors.toString();
        return code;
    }

    private void assertPrints(String line, String... parts) {
        assertEquals(0, run(line), err);
        for (String part : parts) {
            assertTrue(out.contains(part), out);
        }
    }

    private void assertFails(int code, String line, String part) {
        assertEquals(code, run(line), out + err);
        assertTrue(err.contains(part), err);
    }

    private JsonNode json(String line) throws IOException {
        assertPrints("-o json " + line);
        return new ObjectMapper().readTree(out);
    }

    @Test
    void schedulesRunsAndRemovesBackups() throws IOException {
        String schedule =
                "backup schedule --label tier=gold --every 1d --store /b --keep-daily 7 --drill-every 1w";
        assertPrints(schedule, "warning: no volume has the labels tier=gold");
        assertFails(1, "backup run --label tier=gold", "no volume has the labels");

        assertPrints("volume label data tier=gold team=a");
        assertPrints(schedule, "data", "every 1d to /b, drill every 1w", "7 daily", "1 scheduled");
        JsonNode list = json("backup schedules");
        assertEquals("gold", list.at("/selectors/0/labels/tier").asText());
        assertEquals(catalog.job().id(), list.at("/selectors/0/schedules/0").asLong());
        assertEquals(catalog.job().id(), list.at("/schedules/0/id").asLong());
        assertEquals(1, json("backup schedules --label team=a").get("selectors").size());
        assertEquals(0, json("backup schedules --label team=b").get("schedules").size());
        assertEquals(0, json("snapshot schedules").get("selectors").size());

        catalog.submit(new Command.RegisterRunner(1, "r1"));
        assertPrints("volume label log team=a");
        assertFails(1, "backup run --label team=a", "no backup schedule has volume 'log'");
        assertPrints("backup run --label tier=gold", "idle");
        assertEquals(2, catalog.job().state().epoch());

        assertFails(1, "backup unschedule data", "backup unschedule --label tier=gold");
        assertFails(1, "backup unschedule --label tier=gold --store /c", "no backup selector has");
        assertPrints("backup unschedule --label tier=gold", "unscheduled tier=gold");
        assertEquals(0, json("backup schedules").get("schedules").size());
        assertPrints("events", "selector tier=gold no longer schedules backups to /b");
    }

    @Test
    void deletesOnlyTheSnapshotsOfSchedulesThatEnd() throws IOException {
        assertPrints("volume label data tier=gold");
        assertPrints("volume label log tier=gold team=a");
        assertPrints("snapshot schedule --label team=a --every 1h --keep 2");
        JsonNode list = json("snapshot schedule --label tier=gold --every 1h --keep 24");
        for (JsonNode schedule : list.get("schedules")) {
            catalog.submit(new Command.FireSchedule(schedule.get("id").asLong(), 1, 1));
        }
        assertEquals(2, catalog.snapshots().size());

        String unschedule = "snapshot unschedule --label tier=gold --snapshots --yes";
        refusesDeletions = true;
        assertFails(1, unschedule, "1 of the selector's snapshots cannot be deleted");
        refusesDeletions = false;
        assertPrints(unschedule);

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
