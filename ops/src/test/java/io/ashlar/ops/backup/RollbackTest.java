package io.ashlar.ops.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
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

    private Backup backUp(ModelVolume volume, String name) {
        ModelVolume.Snapshot snapshot = model.snapshot(name, volume, model.store.instant());
        snapshot.known =
                Optional.of(
                        new KnownBackups(
                                "/here",
                                recorded.map(BackupRow::inEachStore).orElse(List.of()),
                                List.of()));
        Backup made = model.backups().create(snapshot, name, false, _ -> {});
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
        assertEquals(List.of("before", "after"), model.backups().prune("db", 1).deleted());
    }

    @Test
    void alternatingStoresAreNoRollback() {
        Backup full = backUp(model.volume.write(0, 0, 100), "first");
        backUpElsewhere(model.volume);

        assertTrue(backUp(model.volume.write(0, 0, 1), "second").sent() < full.sent() / 10);
        assertEquals(List.of(), model.warnings);
    }
}
