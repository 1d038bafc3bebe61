package io.ashlar.ops.process;

import static io.ashlar.ops.process.DatabaseIT.database;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.process.DatabaseIT.Mounted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs PostgreSQL on volumes that are being restored from MinIO, while the runner and each server
 * are killed.
 */
@Tag("long")
@Tag("full")
class RestoredDatabaseIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Path MINIO = Path.of("target", "s3-servers", "bin", "minio");
    private static final String SECRET = "ab".repeat(16);
    private static final int BATCH = 400;

    /** The slow copy of this much data outlasts the faults. */
    private static final int FILLER_MIB = 400;

    @TempDir Path scratch;

    private long committed;

    @Test
    void everyCommittedTransactionIsThereWithoutTheBackup() throws IOException {
        DatabaseIT.findWhatIsNeeded();
        Program.requireFile(MINIO, "MinIO: run ops/testing/run s3 --fetch");
        Program.run(LIMIT, "chmod", "755", scratch.toString()); // for the user postgres
        int port = LocalCluster.freePort();
        try (Program minio = startMinio(port);
                LocalCluster cluster =
                        LocalCluster.start(
                                "restored-database",
                                "--servers=3",
                                "--device-bytes=" + (2L << 30));
                Program runner = cluster.startRunner("r1", scratch)) {
            addStore(cluster, port);
            backUpAndDelete(cluster);
            cluster.ashlar("settings", "--copy-budget", "1MiB");
            cluster.ashlar("backup", "restore-all", "--instant");
            try (Mounted _ = mount(cluster)) {
                database("start", base());
                copyWithFaults(cluster, runner);
            }
            minio.kill();
            try (Mounted _ = mount(cluster)) {
                database("start", base());
                assertEquals(
                        Long.toString(committed),
                        database("check", base()).lines().toList().getLast());
            }
        }
    }

    private Program startMinio(int port) throws IOException {
        Path data = scratch.resolve("minio");
        Files.createDirectories(data.resolve("bucket"));
        return Program.start(
                List.of(
                        "env",
                        "HOME=" + scratch,
                        "MINIO_ROOT_USER=user",
                        "MINIO_ROOT_PASSWORD=" + SECRET,
                        "MINIO_UPDATE=off",
                        "MINIO_BROWSER=off",
                        MINIO.toString(),
                        "server",
                        "--address",
                        "127.0.0.1:" + port,
                        data.toString()));
    }

    private void addStore(LocalCluster cluster, int port) throws IOException {
        Path credentials =
                TestFiles.writeKey(
                        scratch.resolve("s3.env"),
                        "AWS_ACCESS_KEY_ID=user\nAWS_SECRET_ACCESS_KEY=" + SECRET);
        cluster.ashlar(
                "store",
                "add",
                "main",
                "s3://bucket/db",
                "--region=us-east-1",
                "--system-ca",
                "--endpoint=http://127.0.0.1:" + port,
                "--credentials=" + credentials,
                "--save-kit=" + scratch.resolve("kit"));
    }

    private void backUpAndDelete(LocalCluster cluster) throws IOException {
        cluster.createVolume("tables", "1GiB");
        cluster.createVolume("log", "512MiB");
        try (Mounted _ = mount(cluster)) {
            Program.run(
                    LIMIT,
                    "dd",
                    "if=/dev/urandom",
                    "of=" + base() + "/data/filler",
                    "bs=1M",
                    "count=" + FILLER_MIB,
                    "conv=fsync");
            database("create", base());
            commitDuring(() -> {});
            cluster.ashlar("snapshot", "create", "tables@s", "log@s");
        }
        for (String volume : List.of("tables", "log")) {
            cluster.ashlar("backup", "create", volume + "@s");
            cluster.ashlar(
                    "volume", "delete", volume, "--snapshots", "--force", "--purge", "--yes");
        }
    }

    private void copyWithFaults(LocalCluster cluster, Program runner) {
        commitDuring(() -> {});
        try (Program _ = cluster.daemon("runner", "--name", "r2")) {
            commitDuring(runner::kill);
            for (String server : List.of("server-1", "server-2", "server-3")) {
                commitDuring(() -> {
                    cluster.kill(server);
                    cluster.restart(server);
                });
                cluster.awaitInSync("tables", LIMIT);
                cluster.awaitInSync("log", LIMIT);
            }
            String listed = cluster.ashlar("volume", "list");
            assertTrue(listed.contains("instant restore of backup tables@s"), listed);
            cluster.ashlar("settings", "--copy-budget", "0");
            commitDuring(() -> cluster.ashlar("source", "wait", "tables"));
            cluster.ashlar("source", "wait", "log");
        }
    }

    /** pgbench fails unless it has committed the whole batch. */
    private void commitDuring(Runnable action) {
        try (Program load =
                Program.start(
                        List.of(DatabaseIT.SCRIPT, "commit", base(), Integer.toString(BATCH)))) {
            load.awaitMatch("pgbench runs", LIMIT, Pattern.compile("(progress:)"));
            action.run();
            load.succeed(LIMIT);
        }
        committed += BATCH;
    }

    private Mounted mount(LocalCluster cluster) throws IOException {
        return Mounted.at(cluster, Path.of(base()), "tables", "log");
    }

    private String base() {
        return scratch.resolve("db").toString();
    }
}
