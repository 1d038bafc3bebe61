package io.ashlar.metadata.model;

/**
 * A snapshot whose row was removed.
 *
 * @param number the number of snapshots removed before it ({@link ClusterRow#snapshotsEnded})
 */
public record EndedSnapshot(long number, SnapshotKey key) {}
