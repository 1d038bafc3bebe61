package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.ModelBackups.prune;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.metadata.model.BackupRow;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups of a cluster whose snapshot ids have caught up again after a rollback. */
class RollbackTest {
    private final ModelBackups model = new ModelBackups();
    private Optional<BackupRow> recorded = Optional.empty();

    private void record(long snapshot, long atMillis, String store) {
        recorded =
                Optional.of(
                        new BackupRow(
                                        new VolumeId(1),
                                        new SnapshotId(snapshot),
                                        atMillis,
                                        store,
                                        "n",
                                        List.of())
                                .after(recorded));
    }

    private ModelVolume.Snapshot snapshot(ModelVolume volume, String name) {
        ModelVolume.Snapshot snapshot = model.snapshot(name, volume, model.store.instant());
        snapshot.known =
                Optional.of(
                        new KnownBackups(
                                "/here",
                                recorded.map(BackupRow::inEachStore).orElse(List.of()),
                                List.of()));
        return snapshot;
    }

    /** Leaves a checkpoint with all of the volume's data, but no backup. */
    private void interruptBackup(ModelVolume volume) {
        ObjectStore refusingRoots =
                new ForwardingStore(model.store) {
                    @Override
                    public void write(String name, byte[] bytes) {
                        if (name.contains("/backups/")) {
                            throw new StorageException(ErrorCode.UNAVAILABLE, "the store fails");
                        }
                        super.write(name, bytes);
                    }
                };
        assertThrows(
                StorageException.class,
                () ->
                        model.backups(refusingRoots)
                                .create(snapshot(volume, "cut"), "cut", false, _ -> {}));
    }

    private Backup backUp(ModelVolume volume, String name) {
        Backup made = model.backups().create(snapshot(volume, name), name, false, _ -> {});
        record(made.snapshotId(), made.atMillis(), "/here");
        return made;
    }

    private void backUpElsewhere(ModelVolume volume) {
        record(volume.snapshot(model.store.instant()).snapshot().id().value(), 1, "/elsewhere");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theNextBackupsAreCompleteAndTheLostOneIsKept(boolean secondStore) {
        backUp(model.volume.write(0, 0, 10), "before");
        ModelVolume image = model.volume.copy();
        Optional<BackupRow> tables = recorded;
        backUp(model.volume.write(1, 0, 1), "lost");

        recorded = tables;
        image.write(2, 0, 1).snapshot(model.store.instant());
        if (secondStore) {
            backUpElsewhere(image);
        }
        backUp(image, "after");
        backUp(image.write(0, 0, 1), "next");

        model.assertRestores("after", "next");
        assertEquals(List.of("before", "after"), prune(model.backups(), "db", 1).deleted());
    }

    @Test
    void alternatingStoresAreNoRollback() {
        Backup full = backUp(model.volume.write(0, 0, 100), "first");
        backUpElsewhere(model.volume);

        assertTrue(backUp(model.volume.write(0, 0, 1), "second").sent() < full.sent() / 10);
        assertEquals(List.of(), model.warnings);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInterruptedBackupOfTheLostHistoryGivesOnlyItsEqualBlocks(boolean incremental) {
        if (incremental) {
            backUp(model.volume.write(0, 0, 10), "before");
        }
        ModelVolume image = model.volume.write(0, 5, 100).copy();
        interruptBackup(model.volume.write(0, 7, 1).write(1, 0, 1));

        image.write(0, 9, 1).write(2, 0, 1).snapshot(model.store.instant());
        Backup after = backUp(image, "after");

        model.assertRestores("after");
        assertTrue(after.sent() < 10 * Blocks.SIZE, "sent " + after.sent());
    }

    @Test
    void aDamagedPackOfAnInterruptedBackupIsSentAgain() {
        interruptBackup(model.volume.write(0, 0, 200));
        String pack = model.store.names("-data-").getFirst();
        byte[] bytes = model.store.read(pack).clone();
        bytes[bytes.length - 1] ^= 1;
        model.store.write(pack, bytes);

        Backup after = backUp(model.volume.trim(0, 100, 1), "after");

        model.assertRestores("after");
        assertEquals(Leaf.CHUNK_BLOCKS, after.sent() / Blocks.SIZE);
    }

    @Test
    void aBackupToAnotherStoreDoesNotVouchForALostOneOfAnEarlierRelease() {
        ModelVolume image = model.volume.write(0, 0, 10).copy();
        Backup lost = backUp(model.volume.write(1, 0, 1), "lost");
        VolumeStore store = model.volumeStore();
        new Root(lost, Root.Extension.NONE).write(store, store.root("lost"));

        recorded = Optional.empty();
        image.write(2, 0, 1).snapshot(model.store.instant());
        backUpElsewhere(image);
        backUp(image, "after");

        model.assertRestores("after");
    }
}
