package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeVersion;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.FrameCache;
import io.ashlar.ops.backup.store.Hold;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.source.SourceImage;
import io.ashlar.ops.volume.NewSource;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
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
        Backups.Original saved,
        RewriteSource source,
        Consumer<String> warnings) {

    /** Marks the value of {@link Labels#RESTORED_BY} if only the volume's data is complete. */
    private static final String PENDING = "pending-";

    /**
     * Returns once the volume can be used, and has its labels and schedules. If no runner can read
     * the backup, the volume is deleted again. Until then a label marks the volume, so that a call
     * that was interrupted can be repeated.
     *
     * @param job the same for all attempts of a job; empty for a command
     */
    void run(String name, Optional<UUID> job, long minimumBytes, RestoreOptions wanted) {
        UUID request = job.orElseGet(() -> commandId(source.name(), source.version()));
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

        RestoreOptions marked = wanted.markedBy(request);
        String lacked = MissingData.adding("", MissingData.ranges(saved.labels(), backup.size()));
        RestoreOptions initial =
                lacked.isEmpty() ? marked : marked.withLabel(MissingData.LABEL, lacked);
        VolumeRow volume =
                existing.orElseGet(
                        () -> create(name, Math.max(minimumBytes, backup.size()), initial));
        // A volume that is deleted again must not have taken its original's NVMe UUID.
        new VolumeSources(cluster).awaitStart(volume, existing.isEmpty(), warnings);
        new Inheritance(cluster, store, backup, saved, marked, warnings).complete(volume);
        warnUnlessHeld(volume);
        cluster.submit(
                markRestored(
                        cluster.volume(name, volume.id()).volume(),
                        job.orElseGet(UUID::randomUUID).toString()),
                Answer.Volume.class);
    }

    /** Whether the restore that has created a volume must be repeated to complete it. */
    static boolean isUnfinished(VolumeRow volume) {
        return volume.labels().containsKey(Labels.RESTORING)
                || volume.labels().getOrDefault(Labels.RESTORED_BY, "").startsWith(PENDING);
    }

    /**
     * Lets a volume that has copied its source be backed up, even if its restore was interrupted.
     * That restore can still be repeated. Only it knows which labels, schedules and NVMe UUID the
     * volume may inherit.
     *
     * @throws StorageException {@code CONFLICT} if the volume changes meanwhile
     */
    static void copyEnded(ClusterAccess cluster, SourceRow row) {
        cluster.findView(new Query.ReadVolume(row.volume()))
                .map(VolumeView::volume)
                .filter(volume -> volume.live() && volume.labels().containsKey(Labels.RESTORING))
                .ifPresent(volume ->
                        cluster.submit(
                                new Command.IfMatch(
                                        volume.name(),
                                        List.of(VolumeVersion.of(volume).tag()),
                                        markRestored(
                                                volume,
                                                PENDING
                                                        + commandId(
                                                                row.source().name(),
                                                                row.source().version()))),
                                Answer.Volume.class));
    }

    private static Command markRestored(VolumeRow volume, String by) {
        return new Command.SetLabels(
                volume.name(), Map.of(Labels.RESTORED_BY, by), Set.of(Labels.RESTORING));
    }

    /** Whether a volume has the data of this backup, but its restore must be repeated. */
    static boolean isPending(Backup backup, VolumeRow volume) {
        return (PENDING + commandId(backup.fullName(), Backups.version(backup)))
                .equals(volume.labels().get(Labels.RESTORED_BY));
    }

    /** Lets a repeated command recognize its volume after the copy has ended. */
    private static UUID commandId(String backup, String version) {
        return UUID.nameUUIDFromBytes(
                ("instant " + backup + " " + version).getBytes(StandardCharsets.UTF_8));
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
                || isPending(backup, volume)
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
    private VolumeRow create(String name, long sizeBytes, RestoreOptions wanted) {
        UUID id = UUID.randomUUID();
        try (SourceImage image = backups.image(backup, new FrameCache(), Optional.empty())) {
            return new RestoredVolumeCreation(cluster, backup, saved, wanted, warnings)
                    .from(new NewSource(id, source, image, List.of()))
                    .run(name, sizeBytes);
        }
    }
}
