package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.volume.DiskIdentities;
import io.ashlar.ops.volume.VolumeRewrite;
import java.util.Optional;

/** Finds the backup that a restore into a cluster means. */
public record BackupChoice(ClusterAccess cluster, Backups backups) {
    /**
     * Returns a volume's backup with this name, or else its newest.
     *
     * @throws StorageException {@code CONFLICT} if there is no name, and the newest backup is of
     *     another volume than the cluster's own
     */
    public Backup find(String volume, Optional<String> name) {
        ClusterId own = cluster.clusterId();
        Backup backup = backups.find(volume, name, Optional.of(own));
        boolean isForeign = !backup.cluster().isEmpty() && !backup.cluster().equals(own.toString());
        if (name.isEmpty()
                && isForeign
                && cluster.findVolume(volume).filter(row -> !continues(row, backup)).isPresent()) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "this cluster's volume '%s' has no backup in this store. The newest one under that name is from cluster %s: to restore it, name it as %s"
                            .formatted(volume, backup.cluster(), backup.fullName()));
        }
        return backup;
    }

    /** Whether a volume is the one that was backed up, or may be its unfinished restore. */
    private boolean continues(VolumeRow volume, Backup backup) {
        boolean isRewritten =
                new VolumeRewrite(cluster, volume, _ -> {})
                        .unfinished()
                        .filter(row -> row.source().name().equals(backup.fullName()))
                        .isPresent();
        // A volume that a restore has just created has no data of its own.
        if (isRewritten
                || volume.labels().containsKey(Labels.RESTORING)
                || InstantRestore.isPending(backup, volume)) {
            return true;
        }
        DiskIdentity disk =
                new DiskIdentities(cluster)
                        .adopted(volume.id())
                        .orElse(new DiskIdentity(cluster.clusterId(), volume.id()));
        return backups.settings(backup).identity().equals(Optional.of(disk));
    }
}
