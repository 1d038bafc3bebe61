package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupDetails;
import io.ashlar.ops.backup.store.BackupOwner;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.KnownBackups;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Progress;
import io.ashlar.ops.snapshot.LabelledSnapshots;
import io.ashlar.ops.snapshot.SnapshotCreation;
import io.ashlar.ops.snapshot.SnapshotDeletion;
import io.ashlar.ops.snapshot.SnapshotHold;
import io.ashlar.ops.snapshot.VolumeExports;
import io.ashlar.ops.volume.DiskIdentities;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.Supplier;

/**
 * Creates and repairs backups. To back up a volume's current content, it takes a temporary
 * snapshot. It deletes that snapshot afterwards, even on failure or JVM shutdown.
 *
 * @param request the same for all attempts at one backup, so that each takes over the hold that the
 *     last has left
 */
public record BackupCreation(
        ClusterAccess cluster,
        UUID request,
        BackupOwner owner,
        String store,
        Supplier<Progress> newProgress,
        Consumer<String> warnings,
        Consumer<String> errors) {
    /** Writes a snapshot to the store. */
    private interface SaveOperation {
        Backup save(ClusterId cluster, SnapshotSource source, String name, DoubleConsumer progress);
    }

    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

    /** Backs up the snapshot {@code VOLUME@NAME}, or a volume's current content. */
    public Backup create(Backups backups, String target, boolean full) {
        return locked(backups, createUnlocked(backups, target, full));
    }

    /**
     * Extends the locks that protect a backup. This comes after the backup is recorded, so that the
     * next one builds on it even if this fails.
     */
    private Backup locked(Backups backups, Backup backup) {
        try {
            new StoreVerifications(cluster).extendLocks(backups, store, List.of(backup.volume()));
            return backup;
        } catch (StorageException e) {
            throw new StorageException(
                    e.code(),
                    "backup '%s' is stored, but its locks were not extended: %s"
                            .formatted(backup.fullName(), e.getMessage()),
                    e);
        }
    }

    private Backup createUnlocked(Backups backups, String target, boolean full) {
        SaveOperation operation = creation(backups, full);
        return SnapshotName.of(target)
                .map(given -> save(operation, target, given.snapshot(), () -> {}))
                .orElseGet(() -> saveCurrent(operation, target));
    }

    private static SaveOperation creation(Backups backups, boolean full) {
        return (cluster, source, name, progress) ->
                backups.create(cluster, source, name, full, progress);
    }

    /** Backs up a volume's current content, and repairs its earlier backups with that data. */
    public Backup repair(Backups backups, String volume) {
        return locked(backups, saveCurrent(backups::repair, volume));
    }

    /**
     * Backs up a volume's current content under a name that only repetitions of this call use. It
     * continues with the temporary snapshot, or returns the backup, that an earlier call has left.
     */
    public Backup createOnce(Backups backups, String volume, String name, boolean full) {
        SnapshotName temporary = temporarySnapshot(volume, name);
        Optional<Backup> made = find(backups, volume, name);
        if (made.isPresent()) {
            deleteOrReport(temporary);
            return locked(backups, made.get());
        }
        VolumeView view = cluster.volume(volume);
        if (view.volume().labels().containsKey(Labels.RESTORING)) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "volume '" + volume + "' is only partly restored, so it is not backed up");
        }
        if (view.namedSnapshots().stream()
                .noneMatch(row -> row.name().equals(temporary.snapshot()))) {
            take(temporary);
        }
        return locked(backups, saveAndDelete(creation(backups, full), temporary, name));
    }

    /** Backs up a snapshot, unless the store has the backup of this very snapshot. */
    public Backup createOnce(Backups backups, SnapshotName snapshot, boolean full) {
        SnapshotRow row =
                VolumeExports.taken(cluster.volumeOrRetained(snapshot.volume()), snapshot);
        return find(backups, snapshot.volume(), snapshot.snapshot())
                .filter(made ->
                        made.snapshotId() == row.id().value()
                                && made.cluster().equals(cluster.clusterId().toString()))
                .map(made -> locked(backups, made))
                .orElseGet(() -> create(backups, snapshot.toString(), full));
    }

    private static Optional<Backup> find(Backups backups, String volume, String name) {
        return backups.list(Optional.of(volume)).stream()
                .filter(backup -> backup.name().equals(name))
                .findFirst();
    }

    private static SnapshotName temporarySnapshot(String volume, String backup) {
        return new SnapshotName(volume, "backup-" + backup);
    }

    private void take(SnapshotName snapshot) {
        new SnapshotCreation(cluster, SNAPSHOT_TIMEOUT).run(List.of(snapshot));
    }

    private Backup saveCurrent(SaveOperation operation, String volume) {
        String now = Backups.nameAt(Instant.now());
        SnapshotName temporary = temporarySnapshot(volume, now);
        take(temporary);
        return saveAndDelete(operation, temporary, now);
    }

    private Backup saveAndDelete(SaveOperation operation, SnapshotName temporary, String name) {
        Backup backup;
        try {
            backup = save(operation, temporary.toString(), name, () -> deleteOrReport(temporary));
        } catch (RuntimeException | OutOfMemoryError e) { // report the original failure
            deleteOrReport(temporary);
            throw e;
        }
        try {
            new SnapshotDeletion(cluster).run(temporary);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.IN_USE && e.code() != ErrorCode.HELD) {
                throw e;
            }
            warnings.accept(
                    "%s; delete the snapshot '%s' then".formatted(e.getMessage(), temporary));
        }
        return backup;
    }

    private void deleteOrReport(SnapshotName snapshot) {
        new SnapshotDeletion(cluster).runOrReport(snapshot, errors);
    }

    /**
     * Saves a snapshot under a hold. If the JVM shuts down, {@code cleanUp} runs after the hold is
     * released.
     */
    private Backup save(SaveOperation operation, String snapshot, String name, Runnable cleanUp) {
        SnapshotSource source = new VolumeExports(cluster).source(snapshot);
        SnapshotRow row = source.snapshot();
        Supplier<Backup> copy = () -> copy(operation, source, name);
        Backup backup =
                SnapshotHold.during(
                        cluster, holdId(row), row, "backup " + name, warnings, cleanUp, copy);
        recordSuccess(row, name);
        return backup;
    }

    private Backup copy(SaveOperation operation, SnapshotSource source, String name) {
        BackupDetails details = details(cluster, source, location(), owner, Optional.empty());
        long size = source.snapshot().sizeBytes();
        Progress progress = newProgress.get();
        try {
            return operation.save(
                    cluster.clusterId(),
                    source.with(details),
                    name,
                    done -> progress.show(done, size));
        } finally {
            progress.end();
        }
    }

    /** Reads what a backup of a volume records besides the volume's row. */
    public static BackupDetails details(
            MetadataClient metadata,
            SnapshotSource source,
            String store,
            BackupOwner owner,
            Optional<BackupDetails.Schedule> schedule) {
        VolumeView view = source.volume();
        VolumeId volume = view.volume().id();

        return new BackupDetails(
                owner,
                schedule,
                Optional.of(new KnownBackups(store, recorded(metadata, volume), view.snapshots())),
                metadata.schedulesOf(volume),
                new DiskIdentities(metadata).adopted(volume),
                metadata.storedSettings(volume),
                new LabelledSnapshots(metadata).missingData(view.volume(), source.snapshot()));
    }

    /** Reads a volume's last good backup in each store. */
    static List<BackupRow.InStore> recorded(MetadataClient metadata, VolumeId volume) {
        return metadata
                .ask(new Query.ListJobs(List.of(volume)), Answer.Jobs.class)
                .backups()
                .stream()
                .flatMap(row -> row.inEachStore().stream())
                .toList();
    }

    /** Returns the store as the tables record it. */
    private String location() {
        return StoreLocation.ifRecordable(store).orElse("a location that may contain a secret");
    }

    private UUID holdId(SnapshotRow snapshot) {
        return UUID.nameUUIDFromBytes(
                (request + "/" + snapshot.id()).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Records the backup in the mapping tables. The backup is valid even if this fails, but the
     * next one does not build on it.
     */
    private void recordSuccess(SnapshotRow snapshot, String name) {
        try {
            BackupRow row =
                    new BackupRow(
                            snapshot.volume(),
                            snapshot.id(),
                            snapshot.atMillis(),
                            location(),
                            name,
                            List.of());
            cluster.submit(new Command.RecordBackup(row, 0, 0), Answer.Done.class);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.WRONG_VERSION) {
                warnings.accept(
                        "the backup is stored, but could not be recorded for 'volume show' and the metrics: "
                                + e.getMessage());
            }
        }
    }
}
