package io.ashlar.ops.backup.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.RecoveryKit;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code ashlar store copy} with the registered stores "old" and "new". */
class CopyCommandTest extends CommandRunner {

    private final MemoryCluster cluster = MemoryCluster.withTwoVolumes();
    private final Path directory;

    CopyCommandTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        connectTo(cluster);
        for (String name : List.of("old", "new")) {
            succeeds(
                    "store add %s %s --save-kit %s"
                            .formatted(name, Files.createDirectory(path(name)), kit(name)));
        }
    }

    private Path path(String name) {
        return directory.resolve(name);
    }

    private Path kit(String store) {
        return path(store + ".kit");
    }

    private Backups old() {
        return Backups.open(RecoveryKit.read(kit("old")), /* uncached= */ false);
    }

    @Test
    void kitsNeedNoClusterAndTheCopyNeedsNoOldKey() throws IOException {
        SampleBackups.add(old(), "monday", "tuesday").close();
        CommandRunner alone = new CommandRunner();
        String copy = "store copy %s %s".formatted(kit("old"), kit("new"));

        assertFalse(alone.ashlar(copy).contains("warning"), alone.err);
        assertContains(alone.out, "copied and verified 2 backups");
        assertEquals(2, alone.json("-o json " + copy + " db").get("present").asInt());

        alone.succeeds("backup verify --kit " + kit("new"), "monday", "tuesday");
    }

    @Test
    void aDamagedBackupMakesTheCommandFailAfterTheOthersAreCopied() throws IOException {
        SampleBackups.add(old(), "monday", "tuesday").close();
        Files.write(path("old/db/backups/monday"), new byte[64]);

        fails("the copy is incomplete", "store copy old new");

        assertContains(out, "not copied: db@monday");
        succeeds("backup verify --store new", "tuesday");
    }

    @Test
    void refusesWhatWouldCopyNothingOrExposeTheData() throws IOException {
        fails("has no backups", "store copy old new");
        SampleBackups.add(old(), "monday").close();
        Path plain = Files.createDirectory(path("plain"));
        Path link = Files.createSymbolicLink(path("link"), path("old"));
        Path key =
                Files.writeString(
                        Files.createTempFile(directory, "key", ""),
                        RecoveryKit.read(kit("old")).key());

        fails("no backup of volume 'bd'", "store copy old new db bd");
        fails("there is no store 'nwe'", "store copy old nwe");
        fails("needs a key", "store copy old " + plain);
        fails("same store", "store copy old " + link + " --target-key " + key);
        fails("another key", "store copy old " + path("new") + " --target-key " + key);
        fails(2, "needs all volumes", "store copy old new db --move-schedules");

        succeeds("store copy old " + plain + " --target-key " + key, "1 backup");
    }

    @Test
    void theClusterRecordsOnlyTheCopiesOfBackupsThatItKnows() {
        VolumeId volume = cluster.volume("data").volume().id();
        Backup made;
        try (Backups backups = old()) {
            made = SampleBackups.addOf(backups, cluster.clusterId(), volume.value());
        }
        succeeds("store copy old new");
        assertEquals(List.of(), cluster.tables().backups().rows());

        // A later backup in the source shows that this one is no relic of a rollback.
        SnapshotId later = new SnapshotId(made.snapshotId() + 1);
        cluster.accept(
                new Command.RecordBackup(
                        new BackupRow(volume, later, 5, path("old").toString(), "later", List.of()),
                        0,
                        0));
        succeeds("store copy old new");

        assertEquals(
                List.of(
                        new BackupRow.InStore(
                                new SnapshotId(made.snapshotId()),
                                made.atMillis(),
                                path("new").toString())),
                cluster.tables().backups().rows().getFirst().otherStores());
    }

    private List<AppliedSchedule> schedules(String volume) {
        return cluster.schedulesOf(cluster.volume(volume).volume().id());
    }

    @Test
    void movesSchedulesAndSelectorsAlsoAfterAnInterruption() {
        SampleBackups.add(old(), "monday").close();
        cluster.createVolume("web");
        succeeds("volume label web tier=gold");
        succeeds("volume label data tier=gold");
        succeeds("backup schedule --label tier=gold --every 1h --keep 3 --store old");
        succeeds(
                "backup schedule data log --every 1d --at 02:30 --time-zone Europe/Berlin --keep-daily 7 --drill-every 7d --store old");
        List<String> volumes = List.of("data", "log", "web");
        List<List<AppliedSchedule>> expected =
                volumes.stream()
                        .map(name -> schedules(name).stream().map(this::inNewStore).toList())
                        .toList();
        FaultyClient failing = new FaultyClient(cluster);
        failing.on(Command.RemoveJob.class).refuse(ErrorCode.IO, "refused");
        CommandRunner.on(failing).ashlar(1, "store copy old new --move-schedules");
        fails("uses store 'old'", "store remove old --force");

        succeeds("store copy old new --move-schedules");

        assertEquals(expected, volumes.stream().map(this::schedules).toList());
        succeeds("store remove old --kit " + kit("old"));
        succeeds("backup verify", "monday");
    }

    private AppliedSchedule inNewStore(AppliedSchedule old) {
        return new AppliedSchedule(
                old.settings()
                        .withBackup(task ->
                                new BackupTask(path("new").toString(), "store:new", task.keep())),
                old.derived(),
                old.shared(),
                old.restricted());
    }

    @Test
    void aMoveDoesNotShortenTheTargetsRetention() {
        succeeds("backup schedule data --every 1d --keep-daily 7 --store old");
        succeeds("backup schedule data --every 1d --keep-monthly 12 --store new");

        succeeds("store copy old new --move-schedules", "moved to the target: 1");

        assertEquals(new BackupTask.Keep(0, 0, 7, 0, 12), cluster.job().task().keep());
    }
}
