package io.ashlar.ops.process;

import static io.ashlar.ops.cli.CommandRunner.assertContains;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.ClusterRecord;
import io.ashlar.ops.backup.store.ClusterRecords;
import io.ashlar.ops.backup.store.RecoveryKit;
import io.ashlar.ops.cluster.Tokens;
import io.ashlar.ops.health.notify.Webhook;
import io.ashlar.ops.process.DatabaseIT.Mounted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster is lost, and a new one takes its place with only the recovery kit. */
@Tag("long")
class ClusterRestoreIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final int SIZE = 4 << 20;

    @TempDir Path scratch;

    private static LocalCluster start(String name, int servers) {
        return start(name, servers, 2L << 30);
    }

    private static LocalCluster start(String name, int servers, long deviceBytes) {
        return LocalCluster.start(
                name,
                "--servers=" + servers,
                "--peers=1",
                "--runners=1",
                "--device-bytes=" + deviceBytes);
    }

    private static String run(LocalCluster cluster, String line) {
        return cluster.ashlar(line.split(" "));
    }

    private Path kit() {
        return scratch.resolve("kit");
    }

    private void addStore(LocalCluster cluster) throws IOException {
        Path store = Files.createDirectory(scratch.resolve("store"));
        run(cluster, "store add main " + store + " --save-kit " + kit());
    }

    private static byte[] data(long seed) {
        byte[] data = new byte[SIZE];
        new Random(seed).nextBytes(data);
        return data;
    }

    private static void write(LocalCluster cluster, String volume, long seed) {
        try (BulkClient client = cluster.attach("server-1", volume)) {
            client.write(0, data(seed), 0, SIZE);
            client.flush();
        }
    }

    private static void create(LocalCluster cluster, String volume, long seed) {
        cluster.createVolume(volume, "4MiB", "--mirrors", "1");
        write(cluster, volume, seed);
    }

    private static void assertContent(LocalCluster cluster, String volume, long seed) {
        try (BulkClient client = cluster.attach("server-1", volume)) {
            assertArrayEquals(data(seed), client.read(0, SIZE), volume);
        }
    }

    private List<Backup> backups(String volume) {
        try (Backups backups = Backups.open(RecoveryKit.read(kit()), false)) {
            return backups.list(Optional.of(volume));
        }
    }

    private void awaitRecord(LocalCluster cluster, Predicate<ClusterRecord> wanted) {
        String id = cluster.metadata().clusterId().toString();
        try (Backups backups = Backups.open(RecoveryKit.read(kit()), false)) {
            Await.until(
                    "the runner has updated the record",
                    LIMIT,
                    () ->
                            backups.records(id)
                                    .at(Optional.empty())
                                    .map(ClusterRecords.Version::content),
                    record -> record.filter(wanted).isPresent());
        }
    }

    private void backUp(LocalCluster cluster, String volume) {
        run(cluster, "backup run " + volume);
    }

    @Test
    void theNewClusterHasTheVolumesAndTheConfigurationAndContinuesTheBackups() throws IOException {
        try (Webhook hook = new Webhook()) {
            try (LocalCluster old = start("restore-lost", 1)) {
                use(old, hook.url());
            }
            int before = hook.bodies.size();
            try (LocalCluster next = start("restore-new", 1)) {
                restore(next);
                Await.until(
                        "the receiver hears of the new cluster",
                        LIMIT,
                        () -> hook.bodies.size() > before);
                checkConfiguration(next);
                checkTakeover(next);
            }
        }
    }

    private void use(LocalCluster old, String hook) throws IOException {
        addStore(old);
        List.of("data", "log", "trial", "scratch")
                .forEach(name -> create(old, name, name.hashCode()));
        old.createVolume("cache", "4MiB", "--mirrors", "1");
        run(old, "backup schedule data,log --every 1d --keep 1 --time-zone Asia/Tokyo");
        backUp(old, "data");
        write(old, "log", 1);
        List.of("log", "trial", "scratch").forEach(name -> run(old, "backup create " + name));

        run(old, "snapshot schedule data,log --every 1w --keep 4");
        run(old, "backup schedule --label tier=gold --every 1w --keep 2");
        run(old, "token create shop --role volumes --prefix shop- --quota-volumes 7");
        run(old, "notify add chat --webhook " + hook);
        run(old, "settings --repair-after 17min");
        run(old, "volume rename trial db");
        run(old, "volume label db owner=ann");
        run(old, "volume set db --delete-protection=true");
        run(old, "volume delete scratch --yes");
        awaitRecord(old, record -> record.volumes().size() == 4);
    }

    private void restore(LocalCluster next) {
        run(next, "store add --kit " + kit());
        next.createVolume("log", "4MiB", "--mirrors", "1");
        assertContains(
                next.ashlarFails("backup", "restore-all"),
                "'log' (another volume has taken its name)");
        assertTrue(next.metadata().findVolume("data").isEmpty());
        run(next, "volume delete log --purge --yes");

        assertContains(
                run(next, "backup restore-all --dry-run"),
                "left out cache: it has no backup",
                "left out scratch: it was deleted",
                "is passed over",
                "12MiB needed");
        assertEquals(List.of(), next.metadata().volumes(false).volumes());

        try (Program killed = next.daemon("backup", "restore-all")) {
            Await.until(
                    "the restore has begun",
                    LIMIT,
                    () -> next.metadata().findVolume("data").isPresent() || !killed.running());
            killed.kill();
        }
        run(next, "backup restore-all --instant");
        for (String name : List.of("data", "log")) {
            assertContent(next, name, name.hashCode());
        }
        assertContent(next, "db", "trial".hashCode());
        assertEquals(3, next.metadata().volumes(false).volumes().size());
    }

    private static void checkConfiguration(LocalCluster next) {
        assertContains(run(next, "backup schedules"), "data,log", "Asia/Tokyo", "tier=gold");
        assertContains(run(next, "snapshot schedules"), "data,log");
        assertContains(run(next, "volume show db"), "owner=ann");
        assertContains(next.ashlarFails("volume", "delete", "db", "--yes"), "protect");
        assertEquals(7, new Tokens(next.metadata()).list().tokens().getFirst().quota().volumes());
        assertContains(run(next, "settings"), "after 1020 s");
    }

    private void checkTakeover(LocalCluster next) {
        String id = next.metadata().clusterId().toString();
        Backup first =
                Await.until(
                                "the schedule has replaced the old backup",
                                LIMIT,
                                () -> backups("data"),
                                all -> all.size() == 1 && all.getFirst().cluster().equals(id))
                        .getFirst();
        assertTrue(first.sent() < SIZE / 10, first::toString);
        run(next, "backup verify");
        assertContains(run(next, "backup restore-all"), "skipped data: the volume exists");
    }

    @Test
    @Tag("full")
    void aDatabaseSurvivesTheLossOfItsClusterTwice() throws IOException {
        DatabaseIT.findWhatIsNeeded();
        Program.run(LIMIT, "chmod", "755", scratch.toString()); // for the user postgres
        long transactions;
        try (LocalCluster first = start("restore-database-1", 3)) {
            addStore(first);
            first.createVolume("tables", "1GiB");
            first.createVolume("log", "512MiB");
            try (Mounted live = Mounted.at(first, scratch.resolve("1"), "tables", "log")) {
                DatabaseIT.database("create", live.base().toString());
                run(first, "backup schedule tables,log --every 1h --keep 2");
                transactions = backUpUnderLoad(first, live);
            }
        }
        for (String round : List.of("2", "3")) {
            try (LocalCluster next = start("restore-database-" + round, 3)) {
                run(next, "store add --kit " + kit());
                run(next, "backup restore-all");
                try (Mounted live = Mounted.at(next, scratch.resolve(round), "tables", "log")) {
                    DatabaseIT.database("start", live.base().toString());
                    long found = check(live);
                    assertTrue(found >= transactions, found + " after " + transactions);
                    transactions = backUpUnderLoad(next, live);
                    assertTrue(transactions > found);
                }
                String id = next.metadata().clusterId().toString();
                assertEquals(
                        List.of(id, id), backups("tables").stream().map(Backup::cluster).toList());
            }
        }
    }

    private static long check(Mounted database) {
        return Long.parseLong(
                DatabaseIT.database("check", database.base().toString())
                        .lines()
                        .toList()
                        .getLast());
    }

    /**
     * Returns the transactions that the backup must have. The log alone is backed up afterwards.
     */
    private long backUpUnderLoad(LocalCluster cluster, Mounted live) {
        DatabaseIT.database("commit", live.base().toString(), "200");
        long transactions = check(live);
        try (Program load =
                Program.start(List.of(DatabaseIT.SCRIPT, "load", live.base().toString()))) {
            backUp(cluster, "tables");
            backUp(cluster, "tables");
            run(cluster, "backup create log");
            assertTrue(load.running(), load::output);
        }
        return transactions;
    }

    @Test
    @Tag("full")
    void aRepetitionCompletesARestoreButNeverPassesForAnotherOne() throws IOException {
        Path second = Files.createDirectory(scratch.resolve("second"));
        String early;
        String late;
        String lost;
        try (LocalCluster old = start("restore-repeat-lost", 1)) {
            lost = " --cluster " + old.metadata().clusterId();
            addStore(old);
            List.of("data", "log").forEach(name -> create(old, name, 1));
            run(old, "backup schedule data,log --every 1d --keep 9 --store main");
            backUp(old, "data");
            early = " --at " + Instant.ofEpochMilli(backups("data").getLast().atMillis());
            run(old, "backup schedule data --every 1d --store " + second);
            write(old, "data", 2);
            backUp(old, "data");
            late = " --at " + Instant.now();
            create(old, "spare", 3);
            run(old, "backup create spare --store " + second);
            List.of("data", "log").forEach(name -> run(old, "volume delete " + name + " --force"));
            awaitRecord(old, record -> record.volumes().size() == 1);
        }
        try (LocalCluster next = start("restore-repeat-new", 1)) {
            run(next, "store add --kit " + kit());
            assertContains(next.ashlarFails("backup", "restore-all"), "add --at");

            run(next, "backup restore-all --exclude log" + late);
            assertContent(next, "data", 2);
            assertContains(run(next, "backup schedules"), "data ");
            assertContains(
                    next.ashlarFails(("backup restore-all" + lost + early).split(" ")),
                    "'data' (it was restored from another backup)");

            run(next, "backup restore-all --store " + second + late);
            assertContains(run(next, "backup schedules"), second.toString());
        }
    }

    @Test
    @Tag("full")
    void aThinVolumeOfTerabytesIsRestoredWhileOneOfThreeServersIsDown() throws IOException {
        long end = (4L << 40) - SIZE;
        try (LocalCluster old = start("restore-thin-lost", 3, 512L << 30)) {
            addStore(old);
            old.createVolume("data", "4TiB");
            old.createVolume("log", "4MiB");
            write(old, "log", 1);
            try (BulkClient client = old.attach("server-1", "data")) {
                client.write(end, data(2), 0, SIZE);
                client.flush();
            }
            run(old, "backup schedule data,log --every 1d --keep 1");
            backUp(old, "data");
        }
        try (LocalCluster next = start("restore-thin-new", 3, 512L << 30)) {
            next.kill("server-3");
            run(next, "store add --kit " + kit());
            run(next, "backup restore-all");
            assertContent(next, "log", 1);
            try (BulkClient client = next.attach("server-2", "data")) {
                assertArrayEquals(data(2), client.read(end, SIZE));
            }
            checkTakeover(next);
        }
    }

    @Test
    @Tag("full")
    void aPromotedReplicaContinuesTheBackups() throws IOException {
        try (Site standby = new Site(start("restore-standby", 1))) {
            String primary;
            try (Site main = new Site(start("restore-main", 1))) {
                standby.pullFrom(main, scratch.resolve("token"));
                standby.trust(main);
                primary = main.cluster().metadata().clusterId().toString();
                addStore(main.cluster());
                standby.run("store add --kit " + kit());
                create(main.cluster(), "data", 1);
                create(main.cluster(), "log", 2);
                main.run("backup schedule data,log --every 1d --keep 1");
                backUp(main.cluster(), "data");
                long saved = backups("data").getLast().atMillis();
                main.run("replication create shop data log --remote other --every 5s");
                standby.await("a later point", row -> row.status().syncedMillis() > saved);
                standby.run("replication set shop --every 1h");
                main.run("backup create data");
            }
            standby.run("replication promote shop --force --accept-loss");

            String id = standby.cluster().metadata().clusterId().toString();
            Backup first =
                    Await.until(
                                    "the schedule has replaced the primary's backup",
                                    LIMIT,
                                    () -> backups("log"),
                                    all -> all.size() == 1 && all.getFirst().cluster().equals(id))
                            .getFirst();
            assertTrue(first.sent() < SIZE / 10, first::toString);
            assertContains(standby.run("backup schedules"), "data,log");
            assertContains(
                    standby.run("backup restore-all --dry-run --cluster " + primary),
                    "skipped data");
            standby.run("backup restore log --to copy");
            assertContent(standby.cluster(), "copy", 2);
        }
    }
}
