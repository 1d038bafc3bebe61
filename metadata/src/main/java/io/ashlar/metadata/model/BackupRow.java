package io.ashlar.metadata.model;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;

/**
 * A row of the table backups: the last good backup of a volume, scheduled or manual.
 *
 * @param volume the key
 * @param snapshot that was backed up; ids order backups without a clock
 * @param atMillis the time of that snapshot, in ms since 1970
 * @param store where the backup is
 * @param name of the backup in that store
 */
public record BackupRow(
        VolumeId volume, SnapshotId snapshot, long atMillis, String store, String name) {}
