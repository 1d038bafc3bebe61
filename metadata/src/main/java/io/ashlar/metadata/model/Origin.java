package io.ashlar.metadata.model;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;

/**
 * The parent snapshot of a clone. The clone reads every block that it has not changed from there.
 *
 * @param volume the volume of the parent snapshot
 * @param generation the depth of the clone chain: 1 if the parent's volume is not itself a clone
 */
public record Origin(VolumeId volume, SnapshotId snapshot, int generation) {

    /** A deeper clone copies its parent's data, because a read visits each ancestor in turn. */
    private static final int LONGEST_LINE = 4;

    /** Returns the parent's key in the snapshots table. */
    public SnapshotKey key() {
        return new SnapshotKey(volume, snapshot);
    }

    /** Whether the clone chain is so deep that the clone should copy its parent's data. */
    public boolean remote() {
        return generation > LONGEST_LINE;
    }
}
