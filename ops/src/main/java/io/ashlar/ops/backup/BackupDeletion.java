package io.ashlar.ops.backup;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cluster.ClusterAccess;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Deletes a backup, and the cluster's record of it as the last good backup of its volume. */
public record BackupDeletion(
        ClusterAccess cluster, String location, Backups backups, Consumer<String> warnings) {

    public Backups.Pruned run(String volume, String name) {
        Optional<Backup> readable =
                list(volume).filter(backup -> backup.name().equals(name)).findFirst();
        Backups.Pruned deleted = backups.delete(volume, name);
        try {
            if (cluster.isConfigured()) {
                // A renamed volume has backups under its former name.
                readable.filter(this::isOwn)
                        .map(backup -> new VolumeId(backup.volumeId()))
                        .or(() ->
                                cluster.findVolume(volume)
                                        .filter(_ -> readable.isEmpty())
                                        .map(VolumeRow::id))
                        .ifPresent(id -> forgetIfLast(id, volume, readable));
            }
        } catch (StorageException e) {
            warnings.accept("the cluster may still show it as the last backup: " + e.getMessage());
        }
        return deleted;
    }

    private Stream<Backup> list(String volume) {
        return backups.listing(Optional.of(volume)).backups().stream();
    }

    private boolean isOwn(Backup backup) {
        return backup.cluster().equals(cluster.clusterId().toString());
    }

    /** The record also tells the next backup that earlier ones are not from before a rollback. */
    private void forgetIfLast(VolumeId id, String volume, Optional<Backup> deleted) {
        String store = StoreLocation.of(location);
        for (BackupRow.InStore last : BackupCreation.recorded(cluster, id)) {
            long snapshot = last.snapshot().value();
            if (last.store().equals(store)
                    && deleted.stream().allMatch(one -> one.snapshotId() == snapshot)) {
                Optional<Backup> newest =
                        list(volume)
                                .filter(left ->
                                        left.volumeId() == id.value()
                                                && left.snapshotId() <= snapshot)
                                .max(Comparator.comparingLong(Backup::snapshotId))
                                .filter(this::isOwn);
                if (newest.stream().noneMatch(left -> left.snapshotId() == snapshot)) {
                    cluster.submit(
                            new Command.ForgetBackup(
                                    id,
                                    store,
                                    last.snapshot(),
                                    newest.map(left ->
                                            new BackupRow(
                                                    id,
                                                    new SnapshotId(left.snapshotId()),
                                                    left.atMillis(),
                                                    store,
                                                    left.name(),
                                                    List.of()))),
                            Answer.Done.class);
                }
            }
        }
    }
}
