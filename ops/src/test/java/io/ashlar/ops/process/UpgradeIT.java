package io.ashlar.ops.process;

import static io.ashlar.ops.process.ReleasedData.assertIdentical;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Tests a rolling upgrade from a released version to this build while clients write, its rollback
 * and its finalization. Both versions must work together, and no acknowledged write or existing
 * data may be lost.
 */
@Tag("long")
class UpgradeIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int WRITES = TestForm.choose(100, 300);

    private static final List<String> PEERS = List.of("metadata-1", "metadata-2", "metadata-3");
    private static final List<String> SERVERS = List.of("server-1", "server-2", "server-3");

    /** The manual says to upgrade the metadata peers first. */
    @Test
    void clientsGoOnWhileTheLatestReleaseIsReplaced(@TempDir Path scratch) throws IOException {
        upgrade("metadata", scratch);
    }

    @Tag("full")
    @Test
    void clientsGoOnIfTheServersAreReplacedFirst(@TempDir Path scratch) throws IOException {
        upgrade("servers", scratch);
    }

    private static void upgrade(String first, Path scratch) throws IOException {
        Writer.require();
        Program.require("mkfs.ext4", "e2fsprogs");
        Program.require("qemu-img", "qemu-utils");
        Program.require("nbdcopy", "libnbd-bin");
        Path released = ReleasedBuild.LATEST.ops();
        String image = Ext4Image.make(scratch, TestForm.choose(16, 60), 96).toString();
        List<String> order = new ArrayList<>(first.equals("metadata") ? PEERS : SERVERS);
        order.addAll(first.equals("metadata") ? SERVERS : PEERS);
        String name = "upgrade-" + first;
        Path keys = ReleasedData.masterKeys(scratch);
        String option = "--server-option=--master-key=" + keys;
        try (LocalCluster cluster = LocalCluster.startReleased(released, name, option)) {
            ReleasedData data = ReleasedData.create(cluster, scratch, keys);
            cluster.releasedAshlar("volume", "create", "files", "--size", "96MiB");
            cluster.releasedAshlar("volume", "create", "log", "--size", "64MiB");
            cluster.releasedAshlar("volume", "create", "pair", "--size=8MiB", "--mirrors=2");
            cluster.releasedAshlar("volume", "create", "strict", "--size=8MiB", "--min-copies=3");
            // One order tests the new default period, and the other an operator's own.
            int undeleteDays = first.equals("metadata") ? 1 : 7;
            if (undeleteDays != 1) {
                cluster.releasedAshlar("settings", "--undelete-period", undeleteDays + "d");
            }
            Clients.copyAndFlush(LIMIT, image, cluster.uri("server-1", "files"));
            try (Writer one = writer(cluster, 0, "server-1", "server-2", "server-3");
                    Writer other = writer(cluster, 8192, "server-3", "server-1", "server-2")) {
                for (String process : order) {
                    assertTrue(commandLine(cluster, process).contains(released.toString()));
                    cluster.restart(process);
                    assertTrue(!commandLine(cluster, process).contains(released.toString()));
                    one.awaitMore(WRITES, LIMIT);
                    other.awaitMore(WRITES, LIMIT);
                    cluster.awaitInSync("log", LIMIT);
                    int upgraded = order.indexOf(process) + 1;
                    if (upgraded == PEERS.size()) {
                        awaitVersions(cluster, order.subList(0, upgraded), true);
                    }
                    // The short form skips the steps that leave all servers as they were.
                    if (TestForm.choose(upgraded >= PEERS.size(), true)) {
                        // Scripts on other machines may still use the old release's command line.
                        assertTrue(cluster.releasedAshlar("volume", "show", "log").contains("log"));
                        data.assertIntact(SERVERS.contains(process) ? process : "server-1");
                    }
                }
                awaitVersions(cluster, order, false);
                data.useBeforeRollback();
                assertContains(cluster.ashlar("status"), "ashlar cluster finalize");
                assertContains(
                        cluster.ashlarFails("volume", "set", "log", "--min-copies", "1"),
                        "ashlar cluster finalize");

                // The peers write a snapshot when they stop, so the release opens new table files.
                restartAll(cluster, order.reversed(), cluster::restartReleased, one, other);
                data.useAfterRollback();
                data.assertIntact("server-2");

                restartAll(
                        cluster, order.subList(0, order.size() - 1), cluster::restart, one, other);
                Await.until(
                        "finalize names the old process",
                        LIMIT,
                        () -> cluster.ashlarFails("cluster", "finalize"),
                        refusal ->
                                refusal.contains(order.getLast())
                                        || refusal.contains("the metadata leader runs"));
                restartAll(cluster, List.of(order.getLast()), cluster::restart, one, other);
                awaitVersions(cluster, order, false);
                check(name, one.finish());
                check(name, other.finish());
            }
            cluster.awaitInSync("files", LIMIT);
            cluster.createVolume("new", "8MiB");
            cluster.ashlar("volume", "grow", "new", "--size", "16MiB");
            data.useAfterUpgrade();
            for (String server : SERVERS) {
                data.assertIntact(server);
                assertIdentical(image, cluster.uri(server, "files"));
            }
            assertSafeDefaults(cluster, undeleteDays);
            assertOneCopyIsNotEnough(cluster);
            assertTheReleaseIsRefused(cluster);
            cluster.kill("server-1");
            for (String server : SERVERS) {
                String copy = scratch.resolve(server).toString();
                String device = cluster.device(server).toString();
                cluster.ashlar("device", "export", device, "--volume", "files", "--to", copy);
                assertIdentical(image, copy);
            }
        }
    }

    private static void assertSafeDefaults(LocalCluster cluster, int undeleteDays)
            throws IOException {
        Map.of("log", 2, "clone", 2, "restored", 2, "pair", 1, "strict", 3)
                .forEach((volume, copies) ->
                        assertEquals(copies, cluster.volume(volume).minCopies(), volume));

        JsonNode settings = cluster.ashlarJson("settings", "-o", "json");
        assertEquals(
                Duration.ofDays(undeleteDays).toSeconds(),
                settings.get("undeletePeriodSeconds").asLong());
        assertFalse(settings.get("deleteSnapshotsForSpace").asBoolean(true));
        cluster.ashlar("volume", "delete", "pair", "--yes");
        cluster.ashlar("volume", "undelete", "pair");

        for (Path directory :
                List.of(
                        cluster.device("server-1"),
                        cluster.data("server-1"),
                        cluster.data("metadata-1"))) {
            assertEquals(
                    "rwx------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)),
                    directory::toString);
        }
    }

    /**
     * Kills two servers. A write to an old volume then waits until the operator accepts one copy,
     * which needs a finalized upgrade.
     */
    private static void assertOneCopyIsNotEnough(LocalCluster cluster) {
        cluster.kill("server-2");
        cluster.kill("server-3");
        String uri = cluster.uri("server-1", "log");
        try (Program write =
                Program.start(List.of("qemu-io", "-f", "raw", uri, "-c", "write -f 0 4k"))) {
            Await.until(
                    "status lists the waiting writes, and the way out",
                    LIMIT,
                    () -> cluster.ashlar("status"),
                    status -> status.contains("ashlar volume set log --min-copies 1"));
            assertTrue(write.running(), write::output);
            assertContains(
                    cluster.ashlarFails("cluster", "finalize"), "server server-2, server server-3");
            cluster.ashlar("cluster", "finalize", "--force");
            cluster.ashlar("volume", "set", "log", "--min-copies", "1");
            assertTrue(write.succeed(LIMIT).contains("wrote 4096/4096"), write::output);
        }
    }

    private static void assertTheReleaseIsRefused(LocalCluster cluster) {
        assertTrue(cluster.ashlarJson("status", "-o", "json").get("finalized").asBoolean());
        assertContains(
                cluster.restartReleasedFails("server-3"),
                "runs an older release: start it as 0.4.0");
        assertContains(
                cluster.restartReleasedFails("metadata-3"),
                "have format 13, this version reads up to 12");
    }

    /** Restarts one process at a time, while the writers continue. */
    private static void restartAll(
            LocalCluster cluster,
            List<String> processes,
            Consumer<String> restart,
            Writer... writers) {
        for (String process : processes) {
            restart.accept(process);
            Stream.of(writers).forEach(writer -> writer.awaitMore(WRITES, LIMIT));
            if (SERVERS.contains(process)) {
                Stream.of("log", "files").forEach(volume -> cluster.awaitInSync(volume, LIMIT));
            }
        }
    }

    /** Waits until {@code status} reports this build's version for exactly these processes. */
    private static void awaitVersions(
            LocalCluster cluster, List<String> upgraded, boolean unfinished) {
        Await.until(
                "status shows the upgrade of " + upgraded,
                LIMIT,
                () -> cluster.ashlarJson("status", "-o", "json"),
                status ->
                        status.get("upgradeUnfinished").asBoolean() == unfinished
                                && running(status).equals(Set.copyOf(upgraded)));
    }

    /** Returns the processes that run this build's version. */
    private static Set<String> running(JsonNode status) {
        return status.get("versions")
                .valueStream()
                .filter(processes -> processes.get("version").asString().equals(Version.CURRENT))
                .flatMap(processes ->
                        Stream.of(processes.get("metadataPeers"), processes.get("servers")))
                .flatMap(JsonNode::valueStream)
                .map(JsonNode::asString)
                .collect(Collectors.toSet());
    }

    private static Writer writer(LocalCluster cluster, int firstBlock, String... servers) {
        List<String> words = new ArrayList<>(List.of(Writer.paced(), "--first", firstBlock + ""));
        for (String server : servers) {
            words.add(cluster.uri(server, "log"));
        }
        Writer writer = Writer.start(words.toArray(String[]::new));
        writer.awaitMore(WRITES, LIMIT);
        return writer;
    }

    /** Returns a process's command line, whose class path identifies its build. */
    private static String commandLine(LocalCluster cluster, String process) {
        String pid = cluster.env().get("pids").get(process).asString();
        return TestFiles.read(Path.of("/proc", pid, "cmdline"));
    }

    private static void check(String name, JsonNode summary) {
        System.out.println(name + ": " + summary);
        assertEquals(0, summary.get("lost").size(), summary::toString);
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }
}
