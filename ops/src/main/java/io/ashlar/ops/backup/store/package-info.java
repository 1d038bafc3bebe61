/**
 * Backs up snapshots to a store outside the cluster, and restores them. {@code
 * ops/docs/internals/backup-store.md} describes the format and the locking. The main terms are:
 *
 * <ul>
 *   <li>A chunk is a group of up to 64 blocks that are compressed together.
 *   <li>A part is a 128 MiB range of a volume, and a leaf is the block map of one part.
 *   <li>A frame is a stored chunk or map, and a pack is an object that holds many frames.
 *   <li>A root is the object that describes a backup and points to its top-level map.
 *   <li>A hold is an object that keeps a backup from being deleted while a restore needs it.
 * </ul>
 *
 * <p>{@link io.ashlar.ops.backup.store.Backups} is the entry point. It delegates each command to
 * one class: {@code BackupCreation}, {@code Restoration}, {@code Verification}, {@code Pruning} or
 * {@code Repair}. {@link io.ashlar.ops.backup.store.StoreCopy} copies backups between two stores.
 * {@link io.ashlar.ops.backup.store.SnapshotSource} reads the changed blocks from the cluster, and
 * {@code VolumeStore} names and reads the objects of one volume.
 */
@NullMarked
package io.ashlar.ops.backup.store;

import org.jspecify.annotations.NullMarked;
