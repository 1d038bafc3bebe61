package io.ashlar.ops.backup.store;

import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.List;

/**
 * What a cluster knows of a volume's backups. A rollback of the whole cluster takes this knowledge
 * back with the data, so it shows which backups a new one may build on.
 *
 * @param store the location of the store that gets the new backup
 * @param recorded the last good backup in each store
 * @param snapshots the volume's snapshots
 */
public record KnownBackups(
        String store, List<BackupRow.InStore> recorded, List<SnapshotRow> snapshots) {

    /** Whether the cluster's history includes the snapshot of this backup. */
    public boolean include(Backup backup) {
        long id = backup.snapshotId();
        long time = backup.atMillis();
        return hasSnapshotOf(backup)
                || recorded.stream()
                        .anyMatch(row ->
                                row.snapshot().value() == id
                                        ? row.atMillis() == time
                                        : row.snapshot().value() > id && row.store().equals(store));
    }

    boolean hasSnapshotOf(Backup backup) {
        return snapshots.stream()
                .anyMatch(row ->
                        row.id().value() == backup.snapshotId()
                                && row.atMillis() == backup.atMillis());
    }
}
