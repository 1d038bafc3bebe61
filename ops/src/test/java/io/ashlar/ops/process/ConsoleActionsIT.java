package io.ashlar.ops.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.volume.VolumeReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Manages a real cluster by clicking in Chromium. Every command that a form shows must be valid.
 */
@Tag("long")
class ConsoleActionsIT extends ConsoleUser {

    private static final byte[] DATA = "0123456789abcdef".repeat(4096).getBytes(UTF_8);
    private static final List<String> PAGES =
            List.of(
                    "overview",
                    "volumes",
                    "volume/a-db",
                    "volume/a-db?period=month",
                    "servers",
                    "server/server-1",
                    "safety",
                    "backups",
                    "replication",
                    "jobs",
                    "events",
                    "audit");

    @Test
    void clicksLeadFromAnEmptyClusterToARestoredBackup(@TempDir Path store, @TempDir Path scratch)
            throws IOException {
        try (LocalCluster cluster = LocalCluster.startPlain("console-actions");
                Program api =
                        cluster.daemon(
                                "api",
                                "--listen",
                                "127.0.0.1:0",
                                "--backup-store",
                                "main=" + store)) {
            browser.open(ConsoleIT.address(api));
            ConsoleIT.signIn(
                    browser, cluster.ashlar("token", "create", "ann", "--role", "admin").strip());
            browser.awaitText("main", "There are no volumes yet");
            createDespiteALostReply();
            try (BulkClient client = cluster.attach("server-1", "a-db")) {
                client.write(0, DATA, 0, DATA.length);
                client.flush();
            }
            changeAndBackUp();
            cluster.ashlar("settings", "--undelete-period", "1h");
            deleteAndRestore();
            assertEquals(
                    "purged a-db",
                    cluster.ashlar("volume", "purge", "--all").strip().replaceAll("~\\d+", ""));
            try (BulkClient client = cluster.attach("server-1", "a-db")) {
                assertArrayEquals(DATA, client.read(0, DATA.length));
            }
            try (Program _ = cluster.startRunner("r1", scratch)) {
                useSources(cluster);
            }
            handleALostServer(cluster);
            checkAccessibility();
            checkRoles(cluster);
            assertEquals(List.of(), browser.complaints());

            cluster.killPeers();
            browser.awaitText("#stale", "shows old data");
            String filter = "getComputedStyle(document.querySelector('%s')).filter";
            assertEquals("grayscale(1)", browser.value(filter.formatted("#below")).asString());
            assertEquals("none", browser.value(filter.formatted("main")).asString());
        }
    }

    private void createDespiteALostReply() throws IOException {
        fill("Create a volume", "name", "a-db", "size", "64MiB");
        assertEquals("", browser.violations());
        browser.value(
                """
                ((real) => {
                  window.fetch = async (path, options) => {
                    const answer = await real(path, options);
                    if (options.method !== 'POST') return answer;
                    window.fetch = real;
                    throw new Error('the reply was lost');
                  };
                  document.querySelector('dialog form').requestSubmit();
                  document.querySelector('dialog form').requestSubmit();
                })(fetch)
                """);
        browser.awaitText("dialog", "It may have taken effect");
        submit();
    }

    private void changeAndBackUp() {
        act("Grow a-db", "size", "0.125g");
        browser.awaitText("main", "128 MiB");
        act("Take a snapshot", "name", "monday");
        act("Clone a-db@monday");
        browser.awaitText("ul ul ul", "a-db-clone");
        act("Revert a-db to monday", "confirm", "a-db");
        browser.awaitText("#activity", "Revert volume (a-db): succeeded");
        // The snapshot that the revert kept may appear during the next click, and move the button.
        browser.value(
                """
                addEventListener('pointerdown', () => {
                  scrollBy(0, -60);
                }, { once: true })
                """);
        act("Back up a-db");
        browser.awaitText("main", "Backup in main");
        act("Schedule backups", "keep", "3");
        act("Unschedule the backups");
        act("Schedule snapshots");
        fill("Schedule snapshots", "period", "60m");
        browser.click("//dialog//button[@type='submit']");
        browser.awaitText("dialog", "unschedule it first");
        browser.click("//button[.='Close']");
        act("Unschedule the snapshots");
        act("Publish a-db", "node", "web");
        browser.awaitText("main pre", "--server");
        checkCommands("main pre");
        act("Unpublish a-db", "confirm", "a-db");
    }

    private void deleteAndRestore() {
        browser.click("//a[.='Volumes']");
        browser.click("//th/input");
        act("Label 2 volumes", "labels", "team=<b>web");
        browser.awaitText("main", "team=<b>web");
        fill("Delete 2 volumes", "confirm", "2 volume");
        browser.awaitText("dialog", "will be lost");
        assertTrue(
                browser.value("document.querySelector('dialog [type=submit]').disabled")
                        .asBoolean());
        browser.type("s");
        browser.click("//input[@name='snapshots']");
        submit();
        browser.awaitText("main", "There are no volumes yet");
        act("Undelete a-db-clone~");
        act("Protect a-db-clone");
        act("Unprotect a-db-clone");
        act("Delete a-db-clone", "confirm", "a-db-clone");
        act("Purge a-db-clone~", "confirm", "a-db-clone");

        browser.click("//a[.='Backups']");
        browser.click("//a[.='a-db']");
        act("Restore a-db@", "mirrors", "2");
        browser.awaitText("#activity", "(a-db-restored): succeeded");
        browser.click("//a[.='Volumes']");
        browser.click("//a[.='a-db-restored']");
        act("Change the settings", "iops", "5000");
        visit("volumes");
        visit("volume/a-db-restored");
        act("Rename", "name", "a-db");
        act("Take a snapshot");
        browser.awaitText("main", "Of an earlier volume");
    }

    private void useSources(LocalCluster cluster) {
        browser.click("//a[.='Backups']");
        browser.click("//a[.='a-db']");
        fill("Restore a-db@", "name", "a-instant");
        browser.click("//input[@name='instant']");
        browser.awaitText("dialog pre", "--instant");
        submit();
        browser.awaitText("#activity", "(a-instant): succeeded");
        browser.click("//a[.='Volumes']");
        act(
                "Import a volume",
                "name",
                "a-live",
                "address",
                "nbd://" + cluster.nbd("server-1") + "/a-instant");
        browser.awaitText("#activity", "(a-live): succeeded");
        for (String volume : List.of("a-live", "a-instant")) {
            cluster.ashlar("source", "wait", volume);
            String events = cluster.ashlar("events");
            assertTrue(events.contains("volume " + volume + " has copied its source"), events);
            try (BulkClient client = cluster.attach("server-1", volume)) {
                assertArrayEquals(DATA, client.read(0, DATA.length));
            }
            cluster.ashlar("volume", "delete", volume, "--force", "--purge", "--yes");
        }
    }

    private void handleALostServer(LocalCluster cluster) {
        List<String> holders =
                cluster.volume("a-db").mirrors().stream().map(VolumeReport.Mirror::server).toList();
        String lost = holders.getFirst();
        String other =
                Stream.of("server-1", "server-2", "server-3")
                        .filter(name -> !holders.contains(name))
                        .findAny()
                        .orElseThrow();
        cluster.ashlar("volume", "set", "a-db", "--min-copies", "2");
        cluster.kill(lost);
        browser.click("//a[.='Overview']");
        browser.awaitText("main", "Restart " + lost);
        act("Lower the minimum of copies of a-db");
        browser.click("//a[.='Servers']");
        act("Put " + other);
        browser.awaitText("main", "Exit maintenance");
    }

    private void checkAccessibility() throws IOException {
        for (String page : PAGES) {
            visit(page);
            browser.emulate(390, 900, "dark");
            assertEquals(390, browser.value("document.documentElement.scrollWidth").asInt(), page);
            assertEquals("", browser.violations(), page);
            browser.emulate(1280, 900, "light");
            assertEquals("", browser.violations(), page);
            assertEquals("[]", controlsThatTabMisses(), page);
        }
    }

    private String controlsThatTabMisses() {
        int count =
                browser.value(
                                """
                                (window.missed = new Set([...document.querySelectorAll('main *')].filter((node) =>
                                  (node.onclick || node.matches('a, button, input, select')) && node.checkVisibility() && !node.disabled))).size
                                """)
                        .asInt();
        browser.value(
                "(document.getElementById('title').focus(), onkeyup = () => missed.delete(document.activeElement), 0)");
        browser.type("\t".repeat(count));
        return browser.value(
                        "[...missed].filter((node) => node.isConnected).map((node) => node.outerHTML)")
                .toString();
    }

    private void checkRoles(LocalCluster cluster) {
        cluster.createVolume("b-secret", "1MiB", "--mirrors", "1");
        become(cluster, "viewer --role viewer");
        for (String page : PAGES) {
            visit(page);
            assertEquals(0, buttons(), page);
        }
        become(cluster, "user --role volumes");
        visit("servers");
        assertEquals(0, buttons());
        become(cluster, "tenant --role volumes --prefix a- --quota-volumes 4");
        browser.awaitText("main", "25 %");
        assertFalse(browser.text("header").contains("Servers"));
        assertFalse(browser.text("header").contains("Audit"));
        for (String page :
                PAGES.stream().filter(name -> !name.matches("server.*|safety|audit")).toList()) {
            visit(page);
            assertFalse(browser.text("main").contains("secret"), page);
        }
        visit("volumes");
        assertEquals(1, buttons());
    }

    private int buttons() {
        return browser.value("document.querySelectorAll('main button').length").asInt();
    }

    private void become(LocalCluster cluster, String token) {
        browser.click("//button[.='Sign out']");
        ConsoleIT.signIn(browser, cluster.ashlar(("token create " + token).split(" ", -1)).strip());
        browser.awaitText("main", "Recent events");
    }
}
