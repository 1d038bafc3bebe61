package io.ashlar.ops.process;

import static io.ashlar.ops.cli.CommandRunner.assertContains;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.HistoryPeriod;
import io.ashlar.metadata.model.HistoryRow;
import io.ashlar.metadata.model.LoadSum;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.attach.BulkClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Compares what the console says with the command line, where an action is refused or fails. */
@Tag("long")
@Tag("full")
class ConsoleTruthIT extends ConsoleUser {

    private static final int MIB = 1 << 20;

    private final List<Program> runners = new ArrayList<>();
    @TempDir private Path scratch;
    @AutoClose private final LocalCluster cluster = LocalCluster.start("console-truth");

    @Test
    void thePagesAgreeWithTheCommandLine() throws IOException {
        Path store = Files.createDirectory(scratch.resolve("store"));
        cluster.ashlar(
                "store",
                "add",
                "main",
                store.toString(),
                "--save-kit",
                scratch.resolve("kit").toString());
        cluster.createVolume("db", "16MiB");
        cluster.createVolume("single", "1MiB", "--mirrors", "1");
        byte[] data = new byte[16 * MIB];
        new Random(1).nextBytes(data);
        try (BulkClient client = cluster.attach("server-1", "db")) {
            client.write(0, data, 0, data.length);
            client.flush();
        }
        runners.add(cluster.startRunner("r1", scratch));
        try (Program api = cluster.daemon("api", "--listen", "127.0.0.1:0")) {
            browser.open(ConsoleIT.address(api));
            ConsoleIT.signIn(browser, token("ann"));
            browser.awaitText("main", "Recent events");
            assertAll(
                    Stream.<Executable>of(
                                    this::aDrainThatCannotHappenFails,
                                    this::theChartsShowThePastWithItsGaps,
                                    this::aRestoreHasTheSettingsOfItsBackup,
                                    this::aVolumeWithoutBackupsIsNotListedOrCalledSafe,
                                    this::theSecondEditorSeesTheChangeAndGoesOn,
                                    this::aBatchReportsEachItemAndOmitsHiddenOnes,
                                    this::anErrorStandsBesideItsFieldAndAnExpiredSignInLosesNothing,
                                    this::aRunOfAScheduleIsFollowedToItsEnd,
                                    () -> anInstantRestoreLastsAsLongAsItsCopy(store),
                                    () -> aDamagedBackupIsMarked(store),
                                    this::aCancelledAndAKilledJobSaySo,
                                    this::maintenanceEndsWithoutTheServer,
                                    this::aSnapshotThatFailsAgainSaysSo)
                            .map(check ->
                                    () -> {
                                        browser.value("document.querySelector('dialog').close()");
                                        browser.value(
                                                "document.querySelectorAll('#activity button').forEach((one) => one.click())");
                                        check.execute();
                                    }));
        } finally {
            runners.forEach(Program::close);
        }
    }

    private String token(String name) {
        return cluster.ashlar("token", "create", name, "--role", "admin").strip();
    }

    private void send() {
        browser.click("//dialog//button[@type='submit']");
    }

    private void aDrainThatCannotHappenFails() {
        String refusal =
                cluster.ashlarFails("server", "drain", "server-3", "--wait")
                        .lines()
                        .toList()
                        .getLast()
                        .replace("ashlar: ", "");
        cluster.ashlar("server", "undrain", "server-3");
        visit("servers");
        act("Drain server-3");
        browser.awaitText("#activity", "(server-3): failed; server 'server-3' cannot be drained");
        assertContains(browser.text("#activity"), refusal.substring(refusal.indexOf("because")));
        visit("jobs");
        assertContains(browser.text("main"), "server server-3");
        assertContains(browser.text("main"), "token:ann");
        assertContains(cluster.ashlar("job", "list"), "server=server-3");
        assertContains(cluster.ashlar("events"), "the job evacuateServer of server-3 failed");
        cluster.ashlar("server", "undrain", "server-3");
    }

    private void theChartsShowThePastWithItsGaps() {
        long step = HistoryPeriod.DAY.intervalMillis();
        long first = HistoryPeriod.DAY.start(System.currentTimeMillis()) - 101 * step;
        for (int n : IntStream.rangeClosed(0, 99).filter(n -> n < 2 || n >= 40).toArray()) {
            LoadSum load =
                    new LoadSum(
                            300L * (n + 1),
                            0,
                            0,
                            0,
                            0,
                            Optional.of(new LoadSum.Space((long) n * MIB, 1000L * MIB)));
            HistoryRow row =
                    new HistoryRow(
                            first + n * step,
                            300,
                            Map.of(new ServerId("server-1"), load),
                            Map.of(),
                            false);
            cluster.metadata().submit(new Command.RecordLoad(row), Answer.Done.class);
        }
        visit("servers");
        browser.click("//a[.='server-1']");
        browser.awaitText("#rates", "288 MiB a day. At that rate, the space runs out on");
        assertEquals(
                "[1,2,null,41]",
                browser.value(
                                "Chart.getChart(document.querySelector('canvas')).data.datasets[0].data.slice(0, 4).map(({ y }) => y)")
                        .toString());
        browser.picture(Path.of("target", "console", "history.png"));
        browser.click("//a[.='Month']");
        browser.awaitText("#rates [aria-current]", "Month");
        browser.awaitText("#rates", "space");
    }

    private void aRestoreHasTheSettingsOfItsBackup() {
        cluster.ashlar("backup", "create", "single");
        cluster.ashlar("snapshot", "create", "single@later");
        cluster.ashlar("backup", "create", "single@later");
        cluster.ashlar("backup", "delete", "single@later", "--yes");
        assertEquals(
                cluster.ashlarJson("backup", "list", "single", "-o", "json").at("/backups/0/name"),
                cluster.ashlarJson("volume", "show", "single", "-o", "json")
                        .at("/lastBackup/name"));
        visit("backups/single");
        act("Restore single@");
        browser.awaitText("#activity", "(single-restored): succeeded");
        assertEquals(1, cluster.volume("single-restored").mirrors().size());
    }

    private void aVolumeWithoutBackupsIsNotListedOrCalledSafe() {
        String name =
                cluster.ashlarJson("backup", "list", "single", "-o", "json")
                        .at("/backups/0/name")
                        .asString();
        visit("volume/single");
        fill("Delete the backup single@", "confirm", name);
        assertContains(browser.text("dialog"), "cannot be undone");
        submit();
        browser.awaitText("#activity", "Delete backup (single): succeeded");
        visit("backups");
        assertFalse(browser.text("#below").contains("single"));

        String report = cluster.ashlarFails("safety");
        assertContains(report, "only one copy is usable; no recent backup is recorded");
        assertTrue(
                cluster.ashlarJson("volume", "show", "single", "-o", "json")
                        .path("lastBackup")
                        .isEmpty());
        visit("safety");
        assertContains(report, browser.text("#title"));
        assertEquals("single", browser.text("#below tbody a"));
    }

    private void theSecondEditorSeesTheChangeAndGoesOn() {
        visit("volume/single-restored");
        fill("Grow single-restored", "size", "12GiB");
        cluster.ashlar("volume", "grow", "single-restored", "--size", "10854MiB");
        send();
        browser.awaitText("dialog", "size is now 10.6 GiB");
        submit();
        browser.awaitText("main", "12 GiB");

        fill("Change the settings", "iops", "5000");
        cluster.ashlar("volume", "set", "single-restored", "--mirrors", "2");
        send();
        browser.awaitText("dialog", "mirrors is now 2");
        submit();
        VolumePolicy policy = cluster.metadata().volume("single-restored").volume().policy();
        assertEquals(2, policy.mirrors());
        assertEquals(5000, policy.limits().iops());

        fill("Rename", "name", "x-mine");
        cluster.ashlar("volume", "rename", "single-restored", "x-theirs");
        send();
        browser.awaitText("dialog", "name is now x-theirs");
        submit();
        assertContains(cluster.ashlar("volume", "list"), "x-mine");
    }

    private void aBatchReportsEachItemAndOmitsHiddenOnes() {
        cluster.createVolume("x-kept", "1MiB");
        cluster.ashlar("volume", "protect", "x-kept");
        visit("volumes");
        browser.click("//th/input");
        browser.click("//input[@type='search']");
        browser.type("x-");
        browser.awaitText("#actions", "2 selected");
        fill("Delete 2 volumes", "confirm", "2 volumes");
        assertContains(browser.text("dialog"), "after 24 h. Until then, you can undo this");
        send();
        browser.awaitText("dialog", "x-mine: Done.");
        assertContains(browser.text("dialog"), "x-kept: Volume 'x-kept' is protected");
        browser.picture(Path.of("target", "console", "batch.png"));
        String left = cluster.ashlar("volume", "list");
        assertTrue(
                left.contains("db") && left.contains("x-kept") && !left.contains("x-mine"), left);
    }

    private void anErrorStandsBesideItsFieldAndAnExpiredSignInLosesNothing() {
        visit("overview");
        fill("Create a volume", "name", "db", "size", "2MiB");
        send();
        browser.awaitText("#error-name", "'db'");
        browser.type("2");
        String next = token("bob");
        cluster.ashlar("token", "revoke", "ann");
        browser.awaitText("dialog", "Your sign-in has expired");
        assertFalse(browser.value("document.querySelector('main').checkVisibility()").asBoolean());
        browser.click("//dialog//input[@name='token']");
        browser.type(next);
        submit();
        browser.awaitText("#title", "db2");
        assertEquals(2L * MIB, cluster.metadata().volume("db2").volume().sizeBytes());
    }

    private void aRunOfAScheduleIsFollowedToItsEnd() {
        cluster.ashlar("backup", "schedule", "db", "--every", "52w", "--keep", "1");
        visit("backups");
        act("Run the backup schedule");
        browser.awaitText("#activity", "Run backup schedule (db)");
        assertFalse(browser.text("#activity").contains("Cancel"));
        browser.awaitText("#activity", "(db): succeeded");
        assertContains(cluster.ashlar("job", "list"), "store=main");
    }

    private void anInstantRestoreLastsAsLongAsItsCopy(Path store) throws IOException {
        cluster.ashlar("settings", "--copy-budget", "1MiB");
        visit("backups/db");
        fill("Restore db@", "name", "instant");
        browser.click("//input[@name='instant']");
        submit();
        browser.awaitText("#activity", " %");
        // The first runner has read ahead.
        runners.removeLast().close();
        Path away = Files.move(store, scratch.resolve("away"));
        runners.add(cluster.startRunner("r2", scratch));
        try {
            browser.awaitText("#activity", "%; ");
            assertContains(cluster.ashlar("source", "list"), "failing");
            visit("overview");
            browser.awaitText(
                    "#above h3",
                    "the source of a restore or import cannot be read: I/O on instant");
            assertContains(cluster.ashlar("explain"), browser.text("#above h3"));

        } finally {
            Files.move(away, store);
            cluster.ashlar("settings", "--copy-budget", "0");
        }
        browser.awaitText("#activity", "(instant): succeeded");
        assertFalse(cluster.metadata().volume("instant").volume().hasSource());
    }

    private void aDamagedBackupIsMarked(Path store) throws IOException {
        Path pack = TestFiles.dataPack(store, "db");
        Files.write(pack, new byte[(int) Files.size(pack)]);
        cluster.ashlarFails("backup", "verify", "db");
        visit("backups/db");
        browser.awaitText("main", "Damaged backups of db");
        browser.awaitText("main", "Damaged: ");
        visit("overview");
        browser.awaitText("#title", "damaged");
        visit("safety");
        assertContains(browser.text("#title"), "db: backups are or may be damaged");
        assertContains(cluster.ashlarFails("safety"), browser.text("#title"));
        browser.picture(Path.of("target", "console", "safety.png"));
    }

    private void aCancelledAndAKilledJobSaySo() {
        cluster.createVolume("slow", "192MiB", "--mirrors", "1");
        for (String snapshot : List.of("slow@good", "slow@bad")) {
            byte[] data = new byte[MIB];
            new Random(snapshot.hashCode()).nextBytes(data);
            try (BulkClient client = cluster.attach("server-1", "slow")) {
                for (long offset = 0; offset < 192 * MIB; offset += MIB) {
                    client.write(offset, data, 0, MIB);
                }
                client.flush();
            }
            cluster.ashlar("snapshot", "create", snapshot);
        }
        cluster.ashlar("volume", "set", "slow", "--bandwidth", "8MiB");
        String page = browser.value("location.origin + location.pathname").asString();
        try (Program doomed = cluster.daemon("api", "--listen", "127.0.0.1:0")) {
            browser.open(ConsoleIT.address(doomed));
            ConsoleIT.signIn(browser, token("eve"));
            browser.awaitText("main", "Recent events");
            visit("volume/slow");
            act("Revert slow to good", "confirm", "slow");
            browser.awaitText("#activity", " %");
            doomed.kill();
            browser.awaitText("#activity", "no answer");
        } finally {
            browser.open(page + "#jobs");
        }
        Await.until(
                "the job is interrupted",
                Duration.ofMinutes(1),
                () -> cluster.ashlar("job", "list").contains("interrupted"));
        browser.awaitText("#below tbody tr", "interrupted");

        visit("volume/slow");
        act("Finish");
        browser.awaitText("#activity", " %");
        browser.value("window.confirm = () => true");
        browser.click("//aside//button[.='Cancel']");
        browser.awaitText("#activity", "(slow): cancelled");
        assertContains(cluster.ashlar("job", "list"), "cancelled");

        cluster.ashlar("volume", "set", "slow", "--bandwidth", "0");
        cluster.ashlar("rewrite", "finish", "slow");
        visit("jobs");
        browser.awaitText("#below tbody tr:nth-child(2)", "succeeded");
        assertFalse(cluster.ashlar("job", "list").contains("interrupted"));
    }

    private void aSnapshotThatFailsAgainSaysSo() {
        cluster.createVolume("lost", "1MiB", "--mirrors", "1");
        cluster.attach("server-1", "lost").close();
        cluster.kill(cluster.volume("lost").mirrors().getFirst().server());
        visit("volume/lost");
        fill("Take a snapshot", "name", "never");
        send();
        browser.awaitText("dialog", "'lost@never' was not taken within 30 s");
        cluster.ashlar("snapshot", "delete", "lost@never");
        send();
        browser.awaitText("dialog", "what it created has failed or was deleted");
        assertFalse(cluster.ashlar("snapshot", "list", "lost").contains("never"));
    }

    private void maintenanceEndsWithoutTheServer() {
        cluster.ashlar("server", "maintenance", "enter", "server-2", "--force");
        cluster.kill("server-2");
        visit("servers");
        browser.awaitText("main", "down, maintenance");
        act("End the maintenance of server-2");
        browser.awaitText("#activity", "(server-2): succeeded");
        assertFalse(cluster.ashlar("server", "list").contains("maintenance"));
    }
}
