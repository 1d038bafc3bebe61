package io.ashlar.metadata.model;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;

/**
 * A row of the backups table: the last good backup of a volume, scheduled or manual.
 *
 * @param volume the key
 * @param snapshot the snapshot that was backed up; its id orders backups without a clock
 * @param atMillis the time of that snapshot, in ms since 1970
 * @param store the location of the backup store
 * @param name the backup's name in that store
 */
public record BackupRow(
        VolumeId volume, SnapshotId snapshot, long atMillis, String store, String name) {}
