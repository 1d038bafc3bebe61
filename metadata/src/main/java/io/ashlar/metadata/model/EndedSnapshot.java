package io.ashlar.metadata.model;

/**
 * A snapshot whose row was removed.
 *
 * @param number how many had ended before it ({@link ClusterRow#snapshotsEnded})
 */
public record EndedSnapshot(long number, SnapshotKey key) {}
