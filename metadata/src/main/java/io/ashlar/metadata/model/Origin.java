package io.ashlar.metadata.model;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;

/**
 * The parent snapshot of a clone. The clone reads a block from its parent until it has changed that
 * block itself.
 *
 * @param volume the volume of the parent snapshot
 * @param generation the depth of the clone chain: 1 if the parent's volume is not itself a clone
 */
public record Origin(VolumeId volume, SnapshotId snapshot, int generation) {

    /**
     * The greatest depth of a clone chain that is left as it is. A deeper clone copies its parent's
     * data, because a read may have to visit each ancestor in turn.
     */
    private static final int LONGEST_LINE = 4;

    /**
     * Returns the origin of a volume that reads from an external source. It names the volume
     * itself, and no snapshot has its id, so an earlier release finds no parent and waits.
     */
    public static Origin external(VolumeId volume) {
        return new Origin(volume, new SnapshotId(volume.value()), 0);
    }

    /** Whether this stands for a backup or an NBD export, and not for a snapshot. */
    public boolean isExternal() {
        return generation == 0;
    }

    /** Returns the parent's key in the snapshots table. */
    public SnapshotKey key() {
        return new SnapshotKey(volume, snapshot);
    }

    /** Whether the clone chain is so deep that the clone should copy its parent's data. */
    public boolean remote() {
        return generation > LONGEST_LINE;
    }
}
