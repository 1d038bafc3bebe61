package io.ashlar.ops.replication;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.ops.backup.store.SnapshotCopy;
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

    /**
     * Runs as many of the first copies as fit into one step, in any order, and returns when none is
     * running.
     *
     * @return how many have run; at least one, if there is one
     */
    int runSome(List<PieceCopy> copies);

    /** Runs requests in any order, and returns when none is running. */
    default void runAll(List<Runnable> requests) {
        List<PieceCopy> left =
                requests.stream()
                        .<PieceCopy>map(request ->
                                () -> {
                                    request.run();
                                    return false;
                                })
                        .toList();
        while (!left.isEmpty()) {
            left = left.subList(runSome(left), left.size());
        }
    }
}
