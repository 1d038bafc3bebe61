package io.ashlar.ops.runner;

import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.store.SnapshotSource;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.DoubleConsumer;

/**
 * The operations that one run of a backup job performs on its backup store. Every call may throw
 * {@link StorageException}.
 */
interface Destination extends AutoCloseable {
    /**
     * Opens the backup store of a job. Locks taken in that store record the job's current epoch.
     */
    @FunctionalInterface
    interface Opener {
        Destination open(ClusterId cluster, JobRow job);
    }

    /**
     * Backs up a snapshot, and returns the backup's name.
     *
     * @param progress receives the completed fraction, from 0 to 1
     */
    String save(SnapshotSource source, DoubleConsumer progress);

    /** The time of a volume's newest backup in this store, in ms since 1970. */
    OptionalLong newestMillis(VolumeRow volume);

    /** Updates the cluster's record. */
    void saveRecord();

    /** Stores an export of the mapping tables. */
    void saveTables(byte[] export);

    /**
     * Applies a retention to each volume that was saved through this object.
     *
     * @param schedules the ids of all existing schedules of these volumes
     */
    void prune(BackupTask.Keep keep, Set<Long> schedules);

    /** Extends the Object Lock retention of each volume that was saved through this object. */
    void extendLocks();

    @Override
    void close();
}
