package io.ashlar.ops.replication;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.ops.backup.SnapshotCopy;
import java.util.List;

/** The data of this cluster's replicated volumes. */
interface ReplicaVolumes {

    /** A volume that is attached for writing. Thread-safe. */
    interface Writer extends SnapshotCopy.Target, AutoCloseable {
        @Override
        void close();
    }

    PointReader reader(VolumeId volume, SnapshotId snapshot);

    /** Attaches a volume with the runner's publication. Writes fail once that has been replaced. */
    Writer writer(VolumeId volume, long publication);

    /** Runs the copies of pieces, in any order, and returns when none is running. */
    void runAll(List<Runnable> copies);
}
