package io.ashlar.ops.backup.store;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.Consistency;
import io.ashlar.common.value.Copy;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.Objects;

/**
 * The description of a backup. It is stored in an object called the backup's root. The root is
 * written last, so a backup exists only once its root does.
 *
 * @param format the format version of the backup's objects
 * @param cluster the id of the volume's cluster; empty if the root does not record it
 * @param volume the volume's name at the time of the backup
 * @param volumeId the volume's id, which distinguishes it from earlier and later volumes with the
 *     same name
 * @param name the backup's name, which is unique among the volume's backups
 * @param snapshotId the id of the saved snapshot; later snapshots have higher ids
 * @param atMillis the time of the snapshot, in ms since 1970
 * @param size the volume's size in bytes
 * @param data the number of bytes in allocated blocks
 * @param sent the number of bytes that this backup wrote to the store
 * @param mark a token that identifies the last writes that the snapshot includes; the next backup
 *     sends only the blocks that were written later
 * @param encrypted whether the volume was encrypted; the target of a restore must then be
 *     encrypted, too
 * @param map the location of the backup's block map ({@link BackupMap})
 * @param consistency the snapshot's, as users see it; roots from before release 0.4.0 have none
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
        Place map,
        String consistency) {

    static final int FORMAT = 1;

    /** Supplies what an old root lacks. */
    public Backup {
        cluster = Objects.requireNonNullElse(cluster, "");
        consistency = Objects.requireNonNullElse(consistency, Consistency.CRASH.text());
    }

    /** Returns {@code VOLUME@NAME}. */
    public String fullName() {
        return volume + "@" + name;
    }

    /**
     * Whether this backup can be the base of an incremental backup of the given snapshot. The
     * clusters must match, because volume ids, snapshot ids and write positions are unique only
     * within one cluster.
     *
     * @param from the cluster of the snapshot
     */
    boolean isBaseOf(ClusterId from, SnapshotRow snapshot) {
        return cluster.equals(from.toString())
                && volumeId == snapshot.volume().value()
                && snapshotId <= snapshot.id().value();
    }

    /** Returns a copy of this description with a different location for the block map. */
    Backup at(Place place) {
        return Copy.of(Backup.class, this).with(Backup::map, place).build();
    }
}
