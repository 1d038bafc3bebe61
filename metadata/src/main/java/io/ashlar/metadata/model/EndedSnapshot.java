package io.ashlar.metadata.model;

/**
 * An entry in the list of recently removed snapshots, from which servers learn which snapshot data
 * to delete.
 *
 * @param number the number of snapshots removed before this one ({@link ClusterRow#snapshotsEnded})
 */
public record EndedSnapshot(long number, SnapshotKey key) {}
