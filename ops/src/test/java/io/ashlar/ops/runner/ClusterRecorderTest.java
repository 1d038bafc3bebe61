package io.ashlar.ops.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.ops.backup.ClusterState;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.ClusterRecord;
import io.ashlar.ops.backup.store.HangingFile;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The runner updates the cluster's record in its stores. */
class ClusterRecorderTest {
    private static final Duration HANG = Duration.ofSeconds(60);

    private final MemoryCluster cluster = MemoryCluster.withTwoVolumes();
    private final AtomicLong nanos = new AtomicLong();
    private final ClusterRecorder recorder =
            new ClusterRecorder(ClusterAccess.over(cluster, Optional::empty), nanos::get);
    private final Path directory;
    private final BackupStoreAccess store;

    ClusterRecorderTest(@TempDir Path scratch) throws IOException {
        directory = Files.createDirectory(scratch.resolve("store"));
        store = new BackupStoreAccess(directory.toString(), "");
    }

    private Backups open() {
        return Backups.open(store.location(), Optional.empty());
    }

    private void backUp() {
        cluster.schedule("data", store.location(), 0);
        try (Backups backups = open()) {
            recorder.save(backups, store);
        }
    }

    private void poll() throws InterruptedException {
        for (Thread update : recorder.poll()) {
            update.join();
        }
    }

    private List<String> recorded() {
        try (Backups backups = open()) {
            return backups.records(cluster.clusterId().toString()).at(Optional.empty()).stream()
                    .flatMap(version -> version.content().volumes().stream())
                    .map(ClusterRecord.Volume::name)
                    .toList();
        }
    }

    @Test
    void renamesAndDeletionsAreRecordedWithoutABackup() throws InterruptedException {
        backUp();
        assertEquals(List.of("data", "log"), recorded());

        cluster.accept(new Command.RenameVolume("data", "orders", false));
        cluster.accept(new Command.DeleteVolume("log", false));
        poll();

        assertEquals(List.of("orders"), recorded());
    }

    @Test
    void aTokenThatHasExpiredIsNotRecordedAsOneThatRenews() {
        CommandRunner cli = new CommandRunner();
        cli.connectTo(cluster);
        cli.succeeds("token create shop --role volumes --prefix shop-");
        cli.succeeds("token renew shop");
        assertEquals(0, recordedExpiry());
        cluster.pass(Duration.ofDays(4000));
        assertNotEquals(0, recordedExpiry());
    }

    private long recordedExpiry() {
        return ClusterState.read(ClusterAccess.over(cluster, Optional::empty))
                .record()
                .tenants()
                .getFirst()
                .expiresAtMillis();
    }

    @Test
    void aClusterThatHasMadeNoBackupWritesNothing() throws InterruptedException {
        poll();
        assertEquals(0, cluster.asked(Query.CopyTables.class));

        cluster.schedule("data", store.location(), 0);
        poll();

        assertEquals(List.of(), recorded());
    }

    @Test
    void anIdleClusterIsNotReadAgain() throws InterruptedException {
        backUp();
        poll();
        poll();

        assertEquals(1, cluster.asked(Query.CopyTables.class));
    }

    @Test
    void aStoreThatHangsDelaysNoOtherAndTakesOneThread() throws IOException, InterruptedException {
        backUp();
        Path key = directory.resolveSibling("key");
        Path other = Files.createDirectory(directory.resolveSibling("other"));
        cluster.schedule(
                "1d",
                new BackupTask(other.toString(), key.toString(), BackupTask.Keep.ALL),
                0,
                "log");
        try (HangingFile _ = new HangingFile(key)) {
            for (String[] names : new String[][] {{"data", "a"}, {"a", "b"}}) {
                cluster.accept(new Command.RenameVolume(names[0], names[1], false));
                assertTrue(
                        Polling.until(
                                HANG,
                                () ->
                                        recorder.poll().size() == 1
                                                && recorded().contains(names[1])));
            }
        }
    }

    @Test
    void aStoreThatHasFailedIsTriedAgain() throws IOException, InterruptedException {
        backUp();
        Path away = Files.move(directory, directory.resolveSibling("away"));
        cluster.accept(new Command.RenameVolume("data", "orders", false));
        poll();
        Files.move(away, directory);

        nanos.addAndGet(Duration.ofMinutes(2).toNanos());
        poll();

        assertEquals(List.of("orders", "log"), recorded());
    }
}
