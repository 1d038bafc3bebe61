package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AuditFilter;
import io.ashlar.metadata.model.AuditRow;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkExport;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupKey;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.volume.DiskIdentities;
import io.ashlar.ops.volume.VolumeDeletion;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Backs up volumes to a directory, restores them, and compares their contents. */
@ExtendWith(OnSharedCluster.class)
@Tag("long")
class BackupIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String KEY = "0123456789012345678901234567890123456789";

    @TempDir private Path directory;

    private LocalCluster cluster;
    private Path store;
    private Path key;

    @BeforeAll
    static void requireClients() {
        Program.require("qemu-io", "qemu-utils");
    }

    @BeforeEach
    void aVolumeWithData(LocalCluster shared) throws IOException {
        cluster = shared;
        store = Files.createDirectory(directory.resolve("store"));
        key = Files.writeString(directory.resolve("key"), KEY);
        cluster.createVolume("db", "256MiB", "--block-size", "4096");
        io("db", "write -P 1 0 8M", "write -P 2 200M 1M", "flush");
    }

    private void io(String volume, String... commands) {
        String said = Clients.qemuIo(LIMIT, cluster.uri("server-1", volume), commands);
        assertFalse(said.contains("verification failed"), said);
    }

    private String[] words(String... words) {
        return Stream.concat(
                        Stream.concat(Stream.of("backup"), Stream.of(words)),
                        Stream.of("--store", store.toString(), "--key", key.toString()))
                .toArray(String[]::new);
    }

    private JsonNode backup(String... words) {
        String[] json = Program.concat(List.of(words), "-o", "json");
        return cluster.ashlarJson(words(json));
    }

    private VolumeRow row(String name) {
        return cluster.metadata().volume(name).volume();
    }

    private void fails(String why, String... words) {
        String said = cluster.ashlarFails(words(words));
        assertTrue(said.contains(why), said);
    }

    @Test
    void eachBackupSendsWhatChangedAndIsWholeAlone() {
        cluster.ashlar("snapshot", "create", "db@first");
        backup("create", "db@first");
        cluster.ashlar("snapshot", "delete", "db@first", "--yes");
        io("db", "write -P 3 4k 4k", "discard 200M 512k", "flush");

        JsonNode second = backup("create", "db").get("backups").get(0);

        assertTrue(second.get("sent").asLong() < 8192, second.toString());
        backup("restore", "db@first", "--to", "old");
        io("old", "read -P 1 0 8M", "read -P 0 8M 192M", "read -P 2 200M 1M");
        assertEquals(1, backup("prune", "db", "--keep", "1").get("deleted").size());
        backup("restore", "db", "--to", "new");
        io("new", "read -P 1 0 4k", "read -P 3 4k 4k", "read -P 1 8k 8184k");
        io("new", "read -P 0 200M 512k", "read -P 2 205312k 512k");
        JsonNode restored = cluster.ashlarJson("-o", "json", "volume", "show", "new");
        assertEquals(4096, restored.get("blockSize").asInt());
    }

    /**
     * Earlier releases recorded too small a size if the volume grew while its snapshot was pending.
     */
    @Test
    void aBaseWhoseSnapshotWasRecordedTooSmallHidesNothing() {
        cluster.ashlar("snapshot", "create", "db@first");
        MetadataClient metadata = cluster.metadata();
        try (Backups backups = Backups.open(store.toString(), Optional.empty())) {
            VolumeView view = ((Answer.Volume) metadata.ask(new Query.ShowVolume("db"))).view();
            BulkExport export = cluster.export(List.of("server-1"), "db@first");
            SnapshotRow small = view.snapshots().getFirst().withSize(4 << 20);
            ClusterId id = ((Answer.Status) metadata.ask(new Query.ShowStatus())).cluster();
            backups.create(id, new SnapshotSource(view, small, export), "first", false, _ -> {});
        }
        io("db", "write -P 3 5M 4k", "discard 6M 1M", "flush");

        cluster.ashlar("backup", "create", "db", "--store", store.toString());
        cluster.ashlar("backup", "restore", "db", "--to", "new", "--store", store.toString());

        io("new", "read -P 1 0 5M", "read -P 3 5M 4k", "read -P 1 5124k 1020k");
        io("new", "read -P 0 6M 1M", "read -P 1 7M 1M", "read -P 2 200M 1M");
    }

    @Test
    void aMovedScheduleBuildsOnTheCopiesAndPrunesThem() throws IOException {
        String other = Files.createDirectory(directory.resolve("other")).toString();
        String otherKey =
                Files.writeString(Files.createTempFile(directory, "key", ""), BackupKey.generate())
                        .toString();
        List<String> copy =
                List.of(
                        "store",
                        "copy",
                        store.toString(),
                        other,
                        "--source-key",
                        key.toString(),
                        "--target-key",
                        otherKey);
        try (Program _ = cluster.startRunner("mover", directory)) {
            backup("schedule", "db", "--every", "52w", "--keep", "1");
            cluster.ashlar("backup", "run", "db");
            cluster.ashlar(Program.concat(copy, "--move-schedules"));
            io("db", "write -P 3 4k 4k", "flush");
            cluster.ashlar("backup", "run", "db");
            cluster.ashlar("backup", "unschedule", "db");
        }
        store = Path.of(other);
        key = Path.of(otherKey);

        assertEquals(1, backup("list").get("backups").size());
        List<AuditRow> records =
                cluster.metadata()
                        .ask(
                                new Query.ReadAudit(1, false, 1000, AuditFilter.ALL),
                                Answer.AuditRows.class)
                        .rows();
        assertTrue(
                records.stream()
                        .map(AuditRow::entry)
                        .anyMatch(entry ->
                                entry.action().equals("backup.delete")
                                        && entry.detail().equals("store=" + other)));
        try (Backups backups = Backups.open(other, Optional.of(BackupKey.read(key)))) {
            Backup newest = backups.find("db", Optional.empty());
            assertTrue(newest.sent() < 1024, newest.toString());
        }
        backup("restore", "db", "--to", "new");
        io("new", "read -P 1 0 4k", "read -P 3 4k 4k", "read -P 1 8k 8184k", "read -P 2 200M 1M");
    }

    @Test
    void whatCannotBeRestoredIsRefusedAndLeavesNothing() throws IOException {
        backup("create", "db");
        fails("exists", "restore", "db");
        cluster.createVolume("small", "128MiB", "--block-size", "4096");
        fails("128MiB", "restore", "db", "--to", "small", "--overwrite");
        Files.writeString(key, KEY + "x");
        fails("another key", "restore", "db", "--to", "copy");
        Files.writeString(key, KEY);

        Path pack = largestPack();
        byte[] bytes = Files.readAllBytes(pack);
        bytes[bytes.length / 2] ^= 1;
        Files.write(pack, bytes);

        fails("1 of 1 backups are damaged", "verify");
        fails("is damaged at", "restore", "db", "--to", "copy");
        assertFalse(cluster.ashlar("volume", "list").contains("copy"));
    }

    @Test
    void aVolumeIsOverwrittenOnlyByAReadableBackupAndKeepsASnapshot() throws IOException {
        backup("create", "db");
        io("db", "write -P 9 0 1M", "flush");
        Path pack = largestPack();
        Path away = Files.move(pack, directory.resolve("away"));
        fails("volume 'db' is unchanged", "restore", "db", "--overwrite");
        io("db", "read -P 9 0 1M", "read -P 1 1M 7M");
        Files.move(away, pack);
        String before = backup("restore", "db", "--overwrite").get("before").asString();
        io("db", "read -P 1 0 8M");
        cluster.ashlar("snapshot", "clone", before, "old");
        io("old", "read -P 9 0 1M");
    }

    @Test
    void anImportChecksItsImageAndKeepsASnapshotOfData() throws IOException {
        Path raw =
                Files.write(
                        directory.resolve("image.raw"),
                        "x".repeat(1 << 20).getBytes(StandardCharsets.US_ASCII));
        Path image = directory.resolve("image.qcow2");
        Program.run(LIMIT, "qemu-img", "convert", "-O", "qcow2", raw.toString(), image.toString());
        Path truncated =
                Files.write(
                        directory.resolve("truncated.qcow2"),
                        Arrays.copyOf(Files.readAllBytes(image), 600_000));
        String said = cluster.ashlarFails("volume", "import", "db", truncated.toString());
        assertTrue(said.contains("damaged or truncated"), said);
        io("db", "read -P 1 0 8M");
        said = cluster.ashlar("volume", "import", "db", image.toString());
        assertTrue(said.contains("the old content is in db@until-import-"), said);
        io("db", "read -P 120 0 1M", "read -P 1 1M 7M");
        cluster.createVolume("empty", "1MiB");
        cluster.ashlar("volume", "import", "empty", image.toString());
        assertFalse(cluster.ashlar("snapshot", "list").contains("empty@"));
    }

    @Test
    void aVolumeWithAClientIsOverwrittenOnlyByForce() {
        backup("create", "db");
        BulkExport export = cluster.export(List.of("server-1"), "db");
        try (BulkClient client = BulkClient.attach(export, List.of())) {
            client.write(0, new byte[] {9}, 0, 1);
            fails("detach its clients", "restore", "db", "--overwrite");
            assertEquals(9, client.read(0, 1)[0]);
            assertTrue(
                    backup("restore", "db", "--overwrite", "--force", "--no-snapshot")
                            .get("before")
                            .isNull());
            assertEquals(1, client.read(0, 1)[0]);
        }
    }

    @Test
    void aDamagedBackupIsSalvagedWithoutAClusterAndThenRepaired() throws IOException {
        fails("nothing was verified", "verify");
        cluster.ashlar("snapshot", "create", "db@first");
        backup("create", "db@first");
        fails("no backup of volume 'bd'", "verify", "bd");
        Path pack = largestPack();
        byte[] bytes = Files.readAllBytes(pack);
        bytes[bytes.length - 1] ^= 1;
        Files.write(pack, bytes);

        Path image = directory.resolve("image");
        String[] restore =
                words("restore", "db", "--to-file", image.toString(), "--skip-unreadable");
        String said = Program.runToFailure(LIMIT, Program.concat(List.of("bin/ashlar"), restore));
        assertTrue(said.contains((201 * 1024 - 256) * 1024 + " ") && said.contains("256KiB"), said);
        assertEquals(256 << 20, Files.size(image));
        checkImage(image, "read -P 1 0 8M", "read -P 2 200M 768k", "read -P 0 205568k 256k");

        JsonNode repair = backup("repair", "db");
        assertEquals("[\"first\"]", repair.get("repaired").toString());
        fails("exists", "restore", "db@first", "--to-file", image.toString());
        backup("restore", "db@first", "--to-file", image.toString(), "--overwrite");
        checkImage(image, "read -P 1 0 8M", "read -P 2 200M 1M");

        assertEquals(
                "[\"first\"]",
                backup("prune", "db", "--keep-daily", "1", "--dry-run").get("deleted").toString());
        backup("delete", "db@first");
        assertEquals(repair.get("created"), backup("verify").at("/backups/0/name"));
    }

    private static void checkImage(Path image, String... commands) {
        for (String command : commands) {
            String said = Clients.qemuIo(LIMIT, image.toString(), command);
            assertFalse(said.contains("verification failed"), said);
        }
    }

    /** A file size limit of 8 MiB makes the store fail after a part of the backup is written. */
    @Test
    void aStoreThatFailsInTheMiddleLeavesNothing() throws IOException {
        byte[] noise = new byte[12 << 20];
        new Random(1).nextBytes(noise);
        Path file = Files.write(directory.resolve("noise"), noise);
        io("db", "write -s " + file + " 16M 12M", "flush");
        String[] backup = {"sh", "-c", "ulimit -f 8192 && exec bin/ashlar \"$@\"", "ashlar"};
        String[] peers = cluster.arguments().toArray(String[]::new);

        String said =
                Program.runToFailure(
                        LIMIT,
                        Stream.of(backup, peers, words("create", "db"))
                                .flatMap(Stream::of)
                                .toArray(String[]::new));

        assertTrue(said.contains(store.toString()), said);
        assertEquals(0, backup("list").get("backups").size());
        try (Stream<Path> packs = Files.list(store.resolve("db/packs"))) {
            assertEquals(List.of(), packs.toList());
        }
        assertFalse(cluster.ashlar("snapshot", "list").contains("db@"), "its own snapshot");
    }

    private Path largestPack() throws IOException {
        try (Stream<Path> packs = Files.list(store.resolve("db/packs"))) {
            return packs.max(Comparator.comparingLong(pack -> pack.toFile().length()))
                    .orElseThrow();
        }
    }

    @Test
    void aRestoreRelaxesItsPlacementAndIsCompleteWhenItsRewriteEnds() {
        cluster.ashlar(
                "volume create app --size 4MiB --mirrors 1 --strict-zones --iops 500 --delete-protection"
                        .split(" ", -1));
        io("app", "write -P 7 0 4M", "flush");
        cluster.ashlar("volume", "label", "app", "tier=gold");
        backup("schedule", "app", "--every", "1d", "--keep", "3");
        backup("create", "app");
        cluster.ashlar("volume", "unprotect", "app");
        cluster.ashlar("volume", "delete", "app", "--force", "--yes");
        FaultyClient leader = new FaultyClient(cluster.metadata());
        leader.on(Command.UpdateRewrite.class)
                .around((_, send) ->
                        leader.volume("app").volume().policy().strictZones()
                                ? new Answer.Rejected(ErrorCode.NO_SPACE, "a zone is full")
                                : send.get());
        List<Object> atEnd = new ArrayList<>();
        leader.on(Command.EndRewrite.class)
                .before(end ->
                        atEnd.addAll(
                                List.of(
                                        Labels.ofUsers(row("app").labels()),
                                        row("app").policy().limits().iops(),
                                        leader.schedulesOf(end.volume()).size(),
                                        new DiskIdentities(leader)
                                                .adopted(end.volume())
                                                .isPresent(),
                                        VolumeDeletion.isProtected(leader, end.volume()))));

        String printed =
                CommandRunner.on(leader)
                        .ashlar(
                                String.join(
                                        " ",
                                        words(
                                                "restore",
                                                "app",
                                                "--tls=" + cluster.memberDirectory())));

        cluster.ashlar("volume", "unprotect", "app");
        assertTrue(printed.contains("--strict-zones=true"), printed);
        assertEquals(List.of(Map.of("tier", "gold"), 500L, 1, true, true), atEnd);
        io("app", "read -P 7 0 4M");
    }

    @Test
    void aDeletedVolumeReturnsAsItWas() {
        cluster.ashlar(
                "volume create app --size 4MiB --extent-size 2MiB --mirrors 2 --min-copies 2 --iops 500"
                        .split(" ", -1));
        io("app", "write -P 7 0 4M", "flush");
        cluster.ashlar("volume", "label", "app", "tier=gold");
        backup("schedule", "app", "--every", "1d", "--keep", "3");
        VolumeRow original = row("app");
        backup("create", "app");
        cluster.ashlar("volume", "delete", "app", "--force", "--yes");

        backup("restore", "app");

        VolumeRow restored = row("app");
        assertEquals(original.policy(), restored.policy());
        assertEquals(original.labels(), restored.labels());
        assertEquals(original.extentBytes(), restored.extentBytes());
        cluster.ashlar("backup", "unschedule", "app");
        io("app", "read -P 7 0 4M");

        backup("restore", "app", "--to", "test", "--mirrors", "1");
        assertEquals(original.policy().withMirrors(1), row("test").policy());
        assertEquals(Map.of(), row("test").labels());

        cluster.ashlar("snapshot", "create", "app@again");
        backup("create", "app@again");
        cluster.ashlar("volume", "delete", "app", "--force", "--snapshots", "--yes");
        backup("restore", "app@again");
        assertEquals(
                Optional.of(original.id()),
                new DiskIdentities(cluster.metadata())
                        .adopted(row("app").id())
                        .map(DiskIdentity::volume),
                "a second restore still has the first volume's identity");
    }
}
