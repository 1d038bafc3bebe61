/**
 * Backups of snapshots in a store outside the cluster. {@code ops/docs/internals/backup-store.md}
 * describes the format and the locking.
 *
 * <p>{@link io.ashlar.ops.backup.Backups} is the entry point. It has one class behind each command:
 * {@code BackupCreation}, {@code Restoration}, {@code Verification}, {@code Pruning} and {@code
 * Repair}. {@link io.ashlar.ops.backup.SnapshotSource} reads from the cluster what has changed, and
 * {@code VolumeStore} names and reads the objects of one volume.
 */
@NullMarked
package io.ashlar.ops.backup;

import org.jspecify.annotations.NullMarked;
