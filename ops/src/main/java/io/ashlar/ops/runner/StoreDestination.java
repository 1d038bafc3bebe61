package io.ashlar.ops.runner;

import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.StoreVerifications;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.cluster.ClusterAccess;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.DoubleConsumer;

/**
 * A {@code Destination} that stores backups in a directory or an S3 bucket, using {@link Backups}.
 */
final class StoreDestination implements Destination {
    private final ClusterId cluster;
    private final Backups backups;
    private final StoreVerifications verifications;
    private final DrillHolds drillHolds;
    private final ClusterRecorder recorder;
    private final BackupStoreAccess store;
    private final List<Backup> saved = new ArrayList<>();

    /** Opens the job's store. */
    StoreDestination(
            ClusterAccess access,
            ClusterId cluster,
            JobRow job,
            DrillHolds drillHolds,
            ClusterRecorder recorder) {
        this.cluster = cluster;
        this.verifications = new StoreVerifications(access);
        this.drillHolds = drillHolds;
        this.recorder = recorder;
        this.store = BackupStoreAccess.of(job.task());
        this.backups =
                store.open(access, /* uncached= */ false)
                        .forJob(cluster + "/" + job.id(), job.state().epoch());
    }

    @Override
    public String save(SnapshotSource source, DoubleConsumer progress) {
        backups.requireOwnCluster(cluster, source.volume().volume().name());
        String name = Backups.nameAt(Instant.ofEpochMilli(source.snapshot().atMillis()));
        Backup made = backups.create(cluster, source, name, /* full= */ false, progress);
        saved.add(made);
        return made.name();
    }

    @Override
    public OptionalLong newestMillis(VolumeRow volume) {
        return backups.list(Optional.of(volume.name())).stream()
                .filter(backup ->
                        backup.cluster().equals(cluster.toString())
                                && backup.volumeId() == volume.id().value())
                .mapToLong(Backup::atMillis)
                .max();
    }

    @Override
    public void saveRecord() {
        recorder.save(backups, store);
    }

    @Override
    public void saveTables(byte[] export) {
        backups.saveTables(cluster, export);
    }

    @Override
    public void prune(BackupTask.Keep keep, Set<Long> schedules) {

        for (Backup made : saved) {
            drillHolds.releaseEnded(backups, made.volume());
            backups.pruneAfter(made, keep, schedules);
        }
    }

    @Override
    public void extendLocks() {
        verifications.extendLocks(
                backups, store.location(), saved.stream().map(Backup::volume).toList());
    }

    @Override
    public void close() {
        backups.close();
    }
}
