package io.ashlar.ops.process;

import static io.ashlar.ops.process.ReleasedData.assertIdentical;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.cli.CommandRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * This build opens what each release stored: devices, a metadata directory, an export of the tables
 * and a backup store. {@code src/test/sh/store-release} made the archives, and describes them.
 */
@Tag("long")
class StoredDataIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String PEER = "metadata-1";
    private static final List<String> SERVERS = List.of("server-1", "server-2");

    @TempDir private Path stored;

    /** Lends its ports and directories to the data of each release in turn. */
    private static LocalCluster cluster;

    @BeforeAll
    static void start(@TempDir Path keys) throws IOException {
        Program.require("qemu-img", "qemu-utils");
        cluster =
                LocalCluster.startPlain(
                        "stored",
                        "--peers=1",
                        "--servers=2",
                        "--device-bytes=" + (1 << 30),
                        "--server-option=--master-key=" + ReleasedData.masterKeys(keys));
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void exportsTheVolumesOfAnOfflineDevice(ReleasedBuild release) throws IOException {
        unpack(release);
        String device = file("server-1/device-1");

        offline("device", "verify", device);
        for (String volume : expected().stream().filter(name -> !name.contains("@")).toList()) {
            List<String> export =
                    new ArrayList<>(List.of("device", "export", device, "--volume", volume));
            export.add("--to=" + file(volume + ".img"));
            export.add("--master-key=" + file("master.keys"));
            if (!release.recordsParents() && volume.equals("clone")) {
                String printed = CommandRunner.failsWithin(LIMIT, export);
                assertTrue(printed.contains("its inherited blocks are zeros"), printed);
            } else {
                if (!release.recordsParents()) {
                    export.add("--no-clones");
                }
                CommandRunner.succeedsWithin(LIMIT, export);
                assertSameBytes(volume, volume + ".img");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = "FIRST", mode = EnumSource.Mode.EXCLUDE)
    void restoresBackups(ReleasedBuild release) throws IOException {
        unpack(release);
        String store = "--store=" + file("store");
        String key = "--key=" + file("backup.key");

        offline("backup", "verify", store, key);
        for (String backup : List.of("base@first", "base@second", "secret@first")) {
            offline("backup", "restore", backup, "--to-file", file(backup), store, key);
            assertSameBytes(backup, backup);
        }
    }

    @ParameterizedTest
    @EnumSource
    void servesFromTheStoredMetadataDirectory(ReleasedBuild release) throws IOException {
        unpack(release);
        offline("metadata", "readdress", "--dir", file(PEER + "/data"), "--peers", cluster.peers());

        assertServes(release);
        assertEquals(release.hasTokens(), cluster.ashlar("token", "list").contains("reader"));
    }

    @ParameterizedTest
    @EnumSource(names = "FIRST", mode = EnumSource.Mode.EXCLUDE)
    void servesFromTheExportedTables(ReleasedBuild release) throws IOException {
        unpack(release);
        String directory = file(PEER + "/data");
        Program.run(LIMIT, "rm", "-r", directory);
        offline(
                "metadata",
                "import",
                file("tables.txt"),
                "--unchanged",
                "--id",
                PEER,
                "--dir",
                directory,
                "--peers",
                cluster.peers());

        assertServes(release);
    }

    /** Restarts the cluster on the unpacked data, and reads and writes its volumes. */
    private void assertServes(ReleasedBuild release) throws IOException {
        cluster.env().get("pids").propertyNames().forEach(cluster::kill);
        replace(cluster.data(PEER), PEER + "/data");
        for (String server : SERVERS) {
            replace(cluster.data(server), server + "/data");
            replace(cluster.device(server), server + "/device-1");
        }
        cluster.startStopped();

        for (String export : expected()) {
            assertIdentical(file("expected/" + export), cluster.uri("server-1", export));
        }
        assertTables(release);
        for (String target : List.of(file("expected/base"), cluster.uri("server-2", "base"))) {
            Clients.qemuIo(LIMIT, target, "write -P 7 1024k 8k");
        }
        assertIdentical(file("expected/base"), cluster.uri("server-1", "base"));
        cluster.awaitInSync("base", LIMIT);
        if (release.hasUndelete()) {
            assertUnfinishedWorkContinues();
        }
    }

    private void assertUnfinishedWorkContinues() throws IOException {
        cluster.ashlar("volume", "undelete", "kept");
        assertIdentical(file("later/kept"), cluster.uri("server-1", "kept"));

        Path socket = stored.resolve("source.sock");
        try (QemuNbd _ = new QemuNbd(stored.resolve("later/imported"), "raw", socket);
                Program _ = cluster.startRunner("runner-2", stored)) {
            cluster.ashlar("source", "move", "imported", "nbd+unix:///?socket=" + socket);
            cluster.ashlar("source", "wait", "imported");
        }
        assertIdentical(file("later/imported"), cluster.uri("server-1", "imported"));
    }

    private static void assertTables(ReleasedBuild release) {
        assertFalse(cluster.ashlar("volume", "list").contains("deleted"));
        assertEquals(8 << 20, cluster.volume("late").size());
        if (release.hasSnapshots()) {
            assertEquals(Optional.of("2026"), cluster.volume("secret").masterKey());
            assertTrue(cluster.ashlar("snapshot", "schedules").contains("late"));
        }
        if (release.hasReplication()) {
            assertEquals(
                    "zstd", cluster.volume("compressed").labels().get("ashlar.io/compression"));
            assertTrue(cluster.ashlar("replication", "list").contains("offered"));
        }
        if (release.hasUndelete()) {
            assertTrue(
                    cluster.ashlarFails("volume", "delete", "base", "--snapshots", "--yes")
                            .contains("protect"));
            assertTrue(cluster.ashlar("snapshot", "schedules").contains("Europe/Berlin"));
            assertTrue(cluster.ashlar("store", "list").contains("named-store"));
        }
        if (release.hasTokens()) {
            assertEquals(Map.of("owner", "tests"), cluster.volume("base").labels());
            assertEquals(4096, cluster.volume("published").blockSize());
            assertEquals(1, cluster.volume("published").publications().size());
        }
    }

    private void unpack(ReleasedBuild release) {
        Program.run(LIMIT, "tar", "-xzf", release.storedData().toString(), "-C", file(""));
    }

    private void replace(Path directory, String with) {
        Program.run(LIMIT, "rm", "-r", directory.toString());
        Program.run(LIMIT, "mv", file(with), directory.toString());
    }

    private List<String> expected() throws IOException {
        try (Stream<Path> images = Files.list(stored.resolve("expected"))) {
            List<String> names =
                    images.map(image -> image.getFileName().toString()).sorted().toList();
            assertTrue(names.contains("base"), names::toString);
            return names;
        }
    }

    private void assertSameBytes(String export, String copy) throws IOException {
        assertEquals(
                -1,
                Files.mismatch(stored.resolve("expected").resolve(export), stored.resolve(copy)),
                export);
    }

    private String file(String name) {
        return stored.resolve(name).toString();
    }

    private static String offline(String... words) {
        return CommandRunner.succeedsWithin(LIMIT, List.of(words));
    }
}
