package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.FrameCache;
import io.ashlar.ops.backup.store.Hold;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.source.SourceImage;
import io.ashlar.ops.volume.NewSource;
import io.ashlar.ops.volume.VolumeRewrite;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Restores a backup to a new volume that reads from it while the cluster copies it. The runner
 * holds the backup before it serves it, so no hold exists without the row that names it.
 */
record InstantRestore(
        ClusterAccess cluster,
        BackupStoreAccess store,
        Backups backups,
        Backup backup,
        RewriteSource source,
        Consumer<String> warnings) {

    /**
     * Returns once the volume can be used, and has its labels and schedules. If no runner can read
     * the backup, the volume is deleted again. Until then a label marks the volume, so that a call
     * that was interrupted can be repeated.
     *
     * @param job the same for all attempts of a job; empty for a command
     */
    void run(String name, Optional<UUID> job, long minimumBytes, RestoreOptions wanted) {
        UUID request = job.orElseGet(this::commandId);
        var _ = StoreLocation.of(store.location()); // refuses a location that cannot be recorded
        Optional<VolumeRow> existing = cluster.findVolume(name);
        if (existing.filter(volume -> BackupRestore.hasRestored(request, volume)).isPresent()) {
            return;
        }
        if (existing.filter(volume -> !isInterrupted(volume, request)).isPresent()) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    "volume '%s' exists: an instant restore creates a new one, so name another with --to"
                            .formatted(name));
        }
        Backups.Original saved = backups.settings(backup);
        RestoreOptions marked = wanted.markedBy(request);
        String lacked = MissingData.adding("", MissingData.ranges(saved.labels(), backup.size()));
        RestoreOptions initial =
                lacked.isEmpty() ? marked : marked.withLabel(MissingData.LABEL, lacked);
        VolumeRow volume =
                existing.orElseGet(
                        () -> create(name, Math.max(minimumBytes, backup.size()), saved, initial));
        new Inheritance(cluster, store, backup, saved, marked, warnings).complete(volume);
        new VolumeSources(cluster).awaitStart(volume, existing.isEmpty(), warnings);
        warnUnlessHeld(volume);
        VolumeRewrite.markRestored(cluster, name, job.orElseGet(UUID::randomUUID));
    }

    /** Lets a repeated command recognize its volume after the copy has ended. */
    private UUID commandId() {
        return UUID.nameUUIDFromBytes(
                ("instant " + source.name() + " " + source.version())
                        .getBytes(StandardCharsets.UTF_8));
    }

    private void warnUnlessHeld(VolumeRow volume) {
        Set<UUID> holds =
                backups.holds(Optional.of(backup.volume())).stream()
                        .map(Hold::id)
                        .collect(Collectors.toSet());
        if (new VolumeSources(cluster)
                .find(volume.id())
                .filter(found ->
                        found.state() != SourceStatus.State.ENDED
                                && !holds.contains(found.row().id()))
                .isPresent()) {
            warnings.accept(
                    "the store has not accepted a hold on backup '%s': it could be deleted before the copy has ended"
                            .formatted(source.name()));
        }
    }

    private boolean isInterrupted(VolumeRow volume, UUID request) {
        return BackupRestore.isRestoring(request, volume)
                || (volume.labels().containsKey(Labels.RESTORING)
                        && new VolumeSources(cluster)
                                .find(volume.id())
                                .filter(found -> found.row().source().sameContent(source))
                                .isPresent());
    }

    /**
     * Each volume's hold has its own id, so that the cleanup for a deleted volume cannot release
     * it.
     */
    private VolumeRow create(
            String name, long sizeBytes, Backups.Original saved, RestoreOptions wanted) {
        UUID id = UUID.randomUUID();
        try (SourceImage image = backups.image(backup, new FrameCache(), Optional.empty())) {
            return new RestoredVolumeCreation(cluster, backup, saved, wanted, warnings)
                    .from(new NewSource(id, source, image, List.of()))
                    .run(name, sizeBytes);
        }
    }
}
