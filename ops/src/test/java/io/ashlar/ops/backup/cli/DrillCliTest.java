package io.ashlar.ops.backup.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the commands for restore drills, and how other commands show them. */
class DrillCliTest extends CommandRunner {

    private final MemoryCluster catalog = MemoryCluster.withTwoVolumes();
    private final FaultyClient client = new FaultyClient(catalog);

    /** The failure that the fake runner reports; empty for success. */
    private String outcome = "";

    DrillCliTest() {
        connectTo(client);
        client.on(Command.RequestDrill.class).after(this::runDrill);
    }

    private void runDrill(Command.RequestDrill request, Answer answer) {
        if (answer instanceof Answer.Done) {
            DrillRun run = new DrillRun(request.job(), request.epoch() + 1, 1);
            catalog.submit(new Command.StartDrill(run));
            catalog.submit(new Command.EndDrill(run, outcome, outcome.contains("damaged")));
        }
    }

    private String run(String line, boolean succeeds) {
        assertEquals(succeeds, run(line) == 0, this::printed);
        return printed().replaceAll("\\s+", " ");
    }

    private void assertPrints(String line, String part) {
        assertContains(run(line, true), part);
    }

    private void assertFails(String line, String part) {
        assertContains(run(line, false), part);
    }

    private void backUp() {
        catalog.submit(new Command.RegisterRunner(1, "r1"));
        catalog.start(1);
        catalog.submit(new Command.EndJob(catalog.job().id(), 1, true, ""));
    }

    @Test
    void aFailureShowsEverywhereUntilADrillSucceeds() {
        assertPrints(
                "backup schedule data --every 1d --store /b --drill-every 7d",
                "RESTORE DRILLS STORE EVERY LAST GOOD STATE data /b 1w never waiting");
        assertFails("backup drill data", "no runner is alive");
        backUp();
        outcome = "a pack is damaged";
        assertFails(
                "backup drill data",
                "a pack is damaged; make a new backup with 'ashlar backup run data --store /b'");
        assertPrints("backup schedules", "never failed; last error: a pack is damaged");
        assertPrints("volume show data", "data /b 1w never failed; last error: a pack is damaged");
        for (String command :
                List.of(
                        "status",
                        "explain",
                        "explain data",
                        "events",
                        "-o json backup schedules")) {
            assertPrints(command, "a pack is damaged");
        }

        assertPrints("-o json backup schedules", "\"schedules\"");
        assertPrints("-o json volume show data", "\"drills\"");
        outcome = "";
        assertPrints("backup drill data --store /b", "data /b 1w 0s ago idle");
        assertPrints("events", "the restore drill of volume data from /b succeeded");
        catalog.submit(new Command.SetLabels("data", Map.of("tier", "gold"), Set.of()));
        assertPrints("backup drill --label tier=gold", "data /b 1w 0s ago idle");
        assertFalse(run("status", true).contains("drill"));
        assertFalse(
                run("backup schedule data --every 1d --store /b --drill-every off", true)
                        .contains("DRILLS"));
    }

    @Test
    void aDrillThatCannotRunIsAnError() {
        assertFails("backup drill data", "no backup schedule");
        assertFails(
                "backup schedule data --every 1d --store /b --drill-every often",
                "is not a period");
        run("backup schedule data --every 1d --store /b", true);
        assertFails("backup drill data --no-wait", "no backup to restore yet");
    }
}
