package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.backup.store.BackupKey;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.HangingFile;
import io.ashlar.ops.cluster.Answers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows "Restore drills" in protect/backup-schedules.md with an encrypted volume, and interrupts
 * drills while they restore.
 */
@Tag("long")
@Tag("full")
class DrillIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String SECRET = "the content of the encrypted volume ";

    @TempDir Path scratch;

    @Test
    void findsDamageAndLeavesNothingBehind() throws Exception {
        Path master = TestFiles.writeKey(scratch.resolve("master.keys"), "2026 " + "ab".repeat(32));
        Path key = TestFiles.writeKey(scratch.resolve("backup.key"), "0123456789abcdef".repeat(4));
        Path store = Files.createDirectory(scratch.resolve("store"));
        String[] schedule = {
            "backup",
            "schedule",
            "db",
            "--every",
            "52w",
            "--keep",
            "1",
            "--drill-every",
            "7d",
            "--store",
            store.toString(),
            "--key",
            key.toString()
        };
        try (LocalCluster cluster =
                        LocalCluster.start(
                                "drill",
                                LocalCluster.THREE_PEERS,
                                "--device-bytes=" + (256 << 20),
                                "--server-option=--master-key=" + master);
                Program first = cluster.daemon("runner", "--name", "r1")) {
            cluster.awaitMasterKeys(master, LIMIT);
            cluster.createVolume("db", "300MiB", "--master-key", master.toString());
            byte[] data = SECRET.repeat(1 << 16).getBytes(StandardCharsets.US_ASCII);
            try (BulkClient volume = cluster.attach("server-1", "db")) {
                volume.write(512, data, 0, data.length);
                volume.write(200 << 20, data, 0, data.length);
                volume.flush();
            }
            cluster.ashlar(schedule);
            DrillRow done =
                    Await.until(
                            "the first drill has ended",
                            LIMIT,
                            () -> drill(cluster),
                            row -> row.endedMillis() != 0);
            assertEquals("", done.failure());

            Path pack = TestFiles.dataPack(store, "db");
            Path aside = Files.move(pack, scratch.resolve("aside"));
            try (HangingFile _ = new HangingFile(pack)) {
                interruptHangingDrills(cluster, first);
            }
            Files.move(aside, pack);

            try (Program _ = cluster.daemon("runner", "--name", "r3")) {
                cluster.ashlar(schedule);
                Await.until(
                        "the new schedule is drilled",
                        LIMIT,
                        () -> drill(cluster),
                        row -> row.state().succeededMillis() != 0);
                followTheAdvice(cluster, store, key);
            }
            try (Backups backups =
                    Backups.open(store.toString(), Optional.of(BackupKey.read(key)))) {
                assertEquals(List.of(), backups.holds(Optional.empty()));
            }
            for (String server : List.of("server-1", "server-2", "server-3")) {
                assertEquals(
                        "",
                        Program.runToFailure(
                                        LIMIT,
                                        "grep",
                                        "-rlaF",
                                        SECRET,
                                        cluster.device(server).toString())
                                .strip());
            }
        }
    }

    private void interruptHangingDrills(LocalCluster cluster, Program first) throws IOException {
        cluster.ashlar("backup", "drill", "db", "--no-wait");
        VolumeId temporary = awaitVolume(cluster);
        assertFalse(
                (cluster.ashlar("volume", "list") + cluster.ashlar("status")).contains("drill"));
        cluster.createVolume("log", "1MiB");
        cluster.ashlar(
                "backup",
                "schedule",
                "log",
                "--every",
                "52w",
                "--store",
                Files.createDirectory(scratch.resolve("other")).toString());
        cluster.ashlar("backup", "run", "log");
        cluster.kill(cluster.metadataLeader());
        assertEquals(temporary, awaitVolume(cluster), "the drill continues under the next leader");

        first.kill();
        awaitDeletion(cluster, temporary);
        assertTrue(cluster.ashlar("status").contains("runner 'r1' stopped sending heartbeats"));

        try (Program second = cluster.daemon("runner", "--name", "r2")) {
            temporary = awaitVolume(cluster);
            second.pause();
            awaitDeletion(cluster, temporary);
            second.resume();
            temporary = awaitVolume(cluster);
            cluster.ashlar("backup", "unschedule", "db");
            awaitDeletion(cluster, temporary);
        }
    }

    private void followTheAdvice(LocalCluster cluster, Path store, Path key) throws IOException {
        Path pack = TestFiles.dataPack(store, "db");
        byte[] bytes = Files.readAllBytes(pack);
        bytes[bytes.length / 2] ^= 1;
        Files.write(pack, bytes);
        String failure = cluster.ashlarFails("backup", "drill", "db");
        assertTrue(
                failure.contains(pack.getFileName() + " is damaged")
                        && failure.contains("ashlar backup run db"),
                failure);
        cluster.ashlar("backup", "run", "db", "--store", store.toString());
        assertTrue(cluster.ashlar("status").contains("the restore drill of volume 'db'"));
        cluster.ashlar("backup", "drill", "db", "--store", store.toString());
        assertFalse(cluster.ashlar("status").contains("drill"));

        String right = Files.readString(key);
        Files.writeString(key, "fedcba9876543210".repeat(4));
        failure = cluster.ashlarFails("backup", "drill", "db");
        assertTrue(failure.contains("key") && failure.contains("fix the cause"), failure);
        Files.writeString(key, right);
        cluster.ashlar("backup", "drill", "db");
    }

    private static DrillRow drill(LocalCluster cluster) {
        return Answers.retryWhileUnavailable(() ->
                        cluster.metadata()
                                .ask(new Query.ListDrills(List.of()), Answer.Drills.class))
                .drills()
                .getFirst();
    }

    private static VolumeId awaitVolume(LocalCluster cluster) {
        return Await.until(
                        "a drill has its volume",
                        LIMIT,
                        () -> drill(cluster),
                        row -> row.volume().isPresent())
                .volume()
                .orElseThrow()
                .id();
    }

    private static void awaitDeletion(LocalCluster cluster, VolumeId volume) {
        Await.until(
                "the temporary volume is deleted",
                LIMIT,
                () -> cluster.metadata().ask(new Query.ReadVolume(volume)),
                answer ->
                        answer instanceof Answer.Rejected why && why.code() == ErrorCode.NOT_FOUND);
    }
}
