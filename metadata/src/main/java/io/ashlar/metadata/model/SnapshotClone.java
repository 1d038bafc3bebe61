package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;

/**
 * The key of the index of clones by parent snapshot. It sorts by parent first.
 *
 * @param parent the parent snapshot
 * @param volume the clone
 */
public record SnapshotClone(SnapshotKey parent, VolumeId volume) {

    /** Returns the lowest key for a parent snapshot. */
    public static SnapshotClone first(SnapshotKey parent) {
        return new SnapshotClone(parent, new VolumeId(1));
    }

    /** Returns the highest key for a parent snapshot. */
    public static SnapshotClone last(SnapshotKey parent) {
        return new SnapshotClone(parent, new VolumeId(Long.MAX_VALUE));
    }
}
