package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.ops.attach.BulkClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows "Verify and repair" in protect/backup.md, with a runner's process. */
@Tag("long")
@Tag("full")
class VerificationIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    void aRunnerFindsAFlippedBitAndARepairEndsTheProblem(@TempDir Path scratch) throws Exception {
        Path store = Files.createDirectory(scratch.resolve("store"));
        try (LocalCluster cluster = LocalCluster.start("verification", "--peers=1");
                Program _ = cluster.daemon("runner", "--name", "r1")) {
            cluster.createVolume("db", "16MiB");
            byte[] data = new byte[1 << 20];
            Arrays.fill(data, (byte) 7);
            try (BulkClient volume = cluster.attach("server-1", "db")) {
                volume.write(0, data, 0, data.length);
                volume.flush();
            }
            String kit = scratch.resolve("kit").toString();
            cluster.ashlar("store", "add", "main", store.toString(), "--save-kit", kit);
            Await.until(
                    "a reminder",
                    LIMIT,
                    () -> cluster.ashlar("status").contains("1 volume has no recent backup (db)"));
            cluster.ashlar("backup", "create", "db");
            cluster.ashlar("store", "confirm", "main");
            Await.until("no reminder", LIMIT, () -> !cluster.ashlar("status").contains("reminder"));

            Path pack = TestFiles.dataPack(store, "db");
            byte[] bytes = Files.readAllBytes(pack);
            bytes[bytes.length - 1] ^= 1;
            Files.write(pack, bytes);
            cluster.ashlar("store", "verification", "main", "--every", "1min");
            String status =
                    Await.until(
                            "the damage is a problem",
                            LIMIT,
                            () -> cluster.ashlar("status"),
                            text -> text.contains("has damaged backups: db@"));
            cluster.ashlar(status.replaceAll("(?s).*Run 'ashlar ([^']*)'.*", "$1").split(" "));
            assertFalse(cluster.ashlar("status").contains("damaged"));
            cluster.ashlar("backup", "verify");
        }
    }
}
