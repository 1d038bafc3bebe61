package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;

/**
 * The key of the index of clones by parent snapshot. It sorts by parent first.
 *
 * @param origin the parent snapshot
 * @param heir the clone
 */
public record SnapshotHeir(SnapshotKey origin, VolumeId heir) {

    /** Returns the lowest key for a parent snapshot. */
    public static SnapshotHeir first(SnapshotKey origin) {
        return new SnapshotHeir(origin, new VolumeId(1));
    }

    /** Returns the highest key for a parent snapshot. */
    public static SnapshotHeir last(SnapshotKey origin) {
        return new SnapshotHeir(origin, new VolumeId(Long.MAX_VALUE));
    }
}
