package io.ashlar.ops.backup;

import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.Objects;

/**
 * The description of a backup. It is stored in the backup's root, which is written last: without a
 * root there is no backup.
 *
 * @param format the format version of the root, maps and packs
 * @param cluster the id of the volume's cluster; empty if the root does not record it
 * @param volume the volume's name at the time of the backup
 * @param volumeId distinguishes the volume from others in the cluster that had or will have its
 *     name
 * @param name unique among the volume's backups
 * @param snapshotId the id of the saved snapshot; later snapshots have higher ids
 * @param atMillis the time of the snapshot, in ms since 1970
 * @param size the volume's size in bytes
 * @param data the number of bytes in allocated blocks
 * @param sent the number of bytes that this backup wrote to the store
 * @param mark the snapshot's position, from which the next backup computes the changes
 * @param encrypted whether the volume was encrypted; the target of a restore must then be
 *     encrypted, too
 * @param map the location of its {@link BackupMap}
 */
public record Backup(
        int format,
        String cluster,
        String volume,
        long volumeId,
        String name,
        long snapshotId,
        long atMillis,
        long size,
        long data,
        long sent,
        String mark,
        boolean encrypted,
        Place map) {

    static final int FORMAT = 1;

    /** Replaces the null cluster of an old root with the empty string. */
    public Backup {
        cluster = Objects.requireNonNullElse(cluster, "");
    }

    /**
     * Whether a backup of the given snapshot may be incremental to this one. Every cluster counts
     * ids and changes from 1, so they can be compared only within one cluster.
     *
     * @param from the cluster of the snapshot
     */
    boolean isBaseOf(ClusterId from, SnapshotRow snapshot) {
        return cluster.equals(from.toString())
                && volumeId == snapshot.volume().value()
                && snapshotId <= snapshot.id().value();
    }

    /** The same backup with another map location. */
    Backup at(Place place) {
        return new Backup(
                format,
                cluster,
                volume,
                volumeId,
                name,
                snapshotId,
                atMillis,
                size,
                data,
                sent,
                mark,
                encrypted,
                place);
    }
}
