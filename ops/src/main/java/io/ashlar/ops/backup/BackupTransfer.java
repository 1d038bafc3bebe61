package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.KnownBackups;
import io.ashlar.ops.backup.store.StoreAudit;
import io.ashlar.ops.backup.store.StoreCopy;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Progress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Copies backups to another store, and prepares the cluster to continue them there. */
public record BackupTransfer(
        ClusterAccess cluster,
        BackupStoreAccess source,
        BackupStoreAccess target,
        Supplier<Progress> newProgress,
        Consumer<String> warnings) {

    /**
     * Copies the backups of these volumes, or of all if there are none.
     *
     * @param moveTo the target as the runners open it, if the source's schedules are to use it
     */
    public StoreCopyReport run(List<String> volumes, Optional<BackupStoreAccess> moveTo) {
        UUID holdId = UUID.nameUUIDFromBytes(location(target).getBytes(StandardCharsets.UTF_8));
        try (Backups from = source.open(cluster, /* uncached= */ false).warningTo(warnings);
                Backups to = target.open(cluster, /* uncached= */ true).warningTo(warnings)) {
            List<String> existing = from.volumes();
            for (String volume : volumes) {
                from.requireBackups(volume);
            }
            if (existing.isEmpty() && moveTo.isEmpty()) {
                throw new StorageException(
                        ErrorCode.NOT_FOUND, location(source) + " has no backups");
            }
            StoreCopy copy = new StoreCopy(from, to, holdId, newProgress);
            new StoreAudit(cluster, source, target)
                    .record(
                            "store.copy",
                            volumes.isEmpty() ? "all volumes" : String.join(",", volumes),
                            "",
                            warnings);
            StoreCopy.Result result = copy.run(volumes.isEmpty() ? existing : volumes);
            int moved = 0;
            if (moveTo.isPresent()) {
                // The new schedules start at once and take the locks, so the backups that were made
                // meanwhile are copied before.
                record(copy.run(from.volumes()).newest());
                moved = new ScheduleMove(cluster, location(source), moveTo.get(), warnings).run();
                result = copy.run(from.volumes());
            }
            record(result.newest());
            new StoreVerifications(cluster)
                    .extendLocks(
                            to,
                            target.location(),
                            result.newest().stream().map(Backup::volume).distinct().toList());
            return new StoreCopyReport(
                    result.copied(), result.present(), result.bytes(), result.failed(), moved);
        }
    }

    private static String location(BackupStoreAccess store) {
        return StoreLocation.of(store.location());
    }

    /** A backup builds only on those that the cluster knows to be in its store. */
    private void record(List<Backup> copies) {
        try {
            String own = cluster.clusterId().toString();
            copies.stream().filter(copy -> copy.cluster().equals(own)).forEach(this::record);
        } catch (StorageException e) {
            if (cluster.isConfigured()) {
                warnings.accept(
                        "the next backups to the target may send all data, because the cluster has not recorded the copies: "
                                + e.getMessage());
            }
        }
    }

    private void record(Backup copy) {
        VolumeId volume = new VolumeId(copy.volumeId());
        BackupRow row =
                new BackupRow(
                        volume,
                        new SnapshotId(copy.snapshotId()),
                        copy.atMillis(),
                        location(target),
                        copy.name(),
                        List.of());
        List<BackupRow.InStore> recorded = BackupCreation.recorded(cluster, volume);
        if (new KnownBackups(location(source), recorded, List.of()).include(copy)
                && !recorded.containsAll(row.inEachStore())) {
            cluster.submit(new Command.RecordBackup(row, 0, 0), Answer.Done.class);
        }
    }
}
