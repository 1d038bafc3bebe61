package io.ashlar.ops.backup;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupHold;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.ImageFile;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Heartbeats;
import io.ashlar.ops.cluster.Progress;
import io.ashlar.ops.snapshot.VolumeExports;
import io.ashlar.ops.tool.IfEnded;
import io.ashlar.ops.volume.OverwritePolicy;
import io.ashlar.ops.volume.RestoreHolds;
import io.ashlar.ops.volume.RewriteRequest;
import io.ashlar.ops.volume.TransferReport;
import io.ashlar.ops.volume.VolumeDeletion;
import io.ashlar.ops.volume.VolumeRewrite;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Writes a backup to a new volume, over an existing one, or to an image file. The backup is held in
 * its store until the restore has ended.
 *
 * <p>The restore of a job can be run again after its process has died at any point, with the same
 * result. A label marks a new volume from its creation until the restore is complete, so that a
 * later attempt recognizes it.
 */
public final class BackupRestore {
    /**
     * The snapshot also protects what anyone wrote to a new volume before its restore was recorded.
     */
    private static final OverwritePolicy GUARDED = new OverwritePolicy(false, true);

    private final ClusterAccess cluster;
    private final BackupStoreAccess store;
    private final Backups backups;
    private final Backup backup;
    private final BackupContent content;
    private final Consumer<String> warnings;
    private final Consumer<String> errors;
    private final long startNanos = System.nanoTime();

    /**
     * Prepares the restore of a backup in the open store {@code backups}, which is at {@code
     * store}.
     */
    public BackupRestore(
            ClusterAccess cluster,
            BackupStoreAccess store,
            Backups backups,
            Backup backup,
            boolean skipUnreadable,
            Supplier<Progress> newProgress,
            Consumer<String> warnings,
            Consumer<String> errors) {
        this.cluster = cluster;
        this.store = store;
        this.backups = backups;
        this.backup = backup;
        this.content = new BackupContent(store, backups, backup, skipUnreadable, newProgress);
        this.warnings = warnings;
        this.errors = errors;
    }

    /** Finishes an interrupted restore of a volume, from the store that it began with. */
    public static RestoreReport finish(
            ClusterAccess cluster,
            VolumeRewrite rewrite,
            RewriteRow row,
            BackupStoreAccess store,
            RestoreOptions.Caller caller,
            boolean force,
            Supplier<Progress> newProgress,
            Consumer<String> warnings) {
        SnapshotName name = VolumeExports.parseSnapshotName(row.source().name());
        boolean skip = row.source().skipUnreadable();
        return store.use(
                cluster,
                warnings,
                backups -> {
                    Backup backup = backups.find(name.volume(), Optional.of(name.snapshot()));
                    return new BackupRestore(
                                    cluster,
                                    store,
                                    backups,
                                    backup,
                                    skip,
                                    newProgress,
                                    warnings,
                                    warnings)
                            .finish(rewrite, row, caller, force);
                });
    }

    private RestoreReport finish(
            VolumeRewrite rewrite, RewriteRow row, RestoreOptions.Caller caller, boolean force) {
        String name = rewrite.volumeName();
        VolumeRow volume = cluster.volume(name, row.volume()).volume();
        Inheritance inheritance = inheritance(RestoreOptions.toFinish(caller, volume));
        if (row.progress().undo() == RewriteProgress.Undo.DELETION) {
            rewrite.completeWith(() -> inheritance.complete(volume));
        }
        return holding(
                hold(row.id(), name), row.id(), name, () -> rewrite.finish(row, content, force));
    }

    /** Uses a description of the volume that is later than the one in its backup. */
    void describeAs(Backups.Original later) {
        content.describeAs(later);
    }

    /** Restores to a raw image file, which needs no cluster. */
    public RestoreReport toFile(Path file, boolean overwrite) {
        backups.record("backup.export", backup.fullName(), "file=" + file.toAbsolutePath());
        BackupHold hold = holdFor(UUID.randomUUID(), "a restore to a file");
        try (IfEnded _ = new IfEnded(hold::release);
                ImageFile image = ImageFile.create(file, backup.size(), overwrite)) {
            content.writeTo(image);
            image.commit();
        } finally {
            hold.release();
        }
        return report(file.toString(), Optional.empty());
    }

    /**
     * Restores to a volume. If it creates the volume and then fails, it deletes the volume again.
     */
    public RestoreReport toVolume(
            String name,
            RewriteRequest request,
            Optional<OverwritePolicy> overwrite,
            RestoreOptions wanted) {
        Optional<VolumeRow> existing = cluster.findVolume(name);
        if (existing.isEmpty()) {
            return toNewVolume(name, request, backup.size(), wanted);
        }
        int blockBytes = wanted.blockBytes().orElse(content.saved().blockBytes());
        VolumePolicy policy = wanted.applyTo(VolumeSettings.DEFAULT_POLICY);
        Map<String, String> labels = wanted.settings().toLabels();
        VolumeRewrite rewrite = new VolumeRewrite(cluster, existing.get(), warnings);
        Optional<OverwritePolicy> continuation = continuation(existing.get(), rewrite);
        OverwritePolicy options =
                overwrite
                        .or(() -> continuation)
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.ALREADY_EXISTS,
                                        "volume '%s' exists: name another with --to, or add --overwrite to replace its content"
                                                .formatted(name)));
        checkFit(existing.get(), policy.key().isPresent(), blockBytes);
        if ((policy.hasMirrorRules()
                        && !wanted.applyTo(existing.get().policy())
                                .sameMirrorRules(existing.get().policy()))
                || (labels.containsKey(VolumeCompression.LABEL)
                        && VolumeCompression.of(labels)
                                != VolumeCompression.of(existing.get().labels()))) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "volume '%s' exists, and a restore does not change its compression, device class, strict zones or minimum number of copies: use 'ashlar volume set'"
                            .formatted(name));
        }
        boolean isNew = continuation.isPresent() || isRestoring(request.id(), existing.get());
        if (isNew) {
            rewrite.completeWith(() -> inheritance(wanted).complete(existing.get()));
        }
        RestoreReport report =
                holding(
                        hold(request.id(), name),
                        request.id(),
                        name,
                        () -> rewrite.run(content, request, options));
        if (!isNew) {
            inheritance(wanted).compare(existing.get());
        }
        return report;
    }

    /**
     * Restores to a volume for a job, all of whose attempts have the same request.
     *
     * @return the snapshot that keeps the volume's earlier content, if any
     */
    public Optional<String> forJob(
            String name, RewriteRequest request, boolean overwrite, RestoreOptions wanted) {
        UUID id = request.id();
        Optional<VolumeRow> existing = cluster.findVolume(name);
        boolean restored = existing.filter(volume -> hasRestored(id, volume)).isPresent();
        boolean restoring = existing.filter(volume -> isRestoring(id, volume)).isPresent();
        Optional<String> kept;
        if (restored || existing.filter(volume -> hasEnded(id, volume)).isPresent()) {
            if (restored || restoring) {
                inheritance(wanted).complete(existing.orElseThrow());
            }
            RestoreHolds.release(cluster, id, content.source(), warnings);
            kept =
                    request.keptSnapshot(RewriteSource.Kind.RESTORE, cluster.volume(name))
                            .map(SnapshotName::toString);
        } else {
            Optional<OverwritePolicy> policy =
                    Optional.of(GUARDED).filter(_ -> overwrite || restoring);
            kept = toVolume(name, request, policy, wanted.markedBy(id)).transfer().before();
        }
        VolumeRewrite.markRestored(cluster, name, id);
        return kept;
    }

    private boolean hasEnded(UUID request, VolumeRow volume) {
        return new VolumeRewrite(cluster, volume, _ -> {}).hasEnded(request);
    }

    /**
     * Restores to a new volume for a claim, of at least {@code minimumBytes}. If an earlier attempt
     * has left a {@linkplain #isRestoring partly restored} volume, the caller must have deleted it.
     */
    public void forClaim(String name, UUID id, long minimumBytes, RestoreOptions wanted) {
        toNewVolume(
                name, RewriteRequest.ofJob(id, Instant.now()), minimumBytes, wanted.markedBy(id));
        VolumeRewrite.markRestored(cluster, name, id);
    }

    /** Whether the request with this id has created the volume, and has not completed it. */
    public static boolean isRestoring(UUID request, VolumeRow volume) {
        return request.toString().equals(volume.labels().get(Labels.RESTORING));
    }

    /** Whether the request with this id has created the volume and completed it. */
    public static boolean hasRestored(UUID request, VolumeRow volume) {
        return request.toString().equals(volume.labels().get(Labels.RESTORED_BY));
    }

    /**
     * Restores to a new volume of at least {@code minimumBytes}, which is usable before its data is
     * copied.
     */
    public void instantly(
            String name, Optional<UUID> job, long minimumBytes, RestoreOptions wanted) {
        new InstantRestore(
                        cluster,
                        store,
                        backups,
                        backup,
                        content.saved(),
                        content.source(),
                        warnings)
                .run(name, job, minimumBytes, wanted);
    }

    private Inheritance inheritance(RestoreOptions wanted) {
        return new Inheritance(cluster, store, backup, content.saved(), wanted, warnings);
    }

    /** The command that created a volume for this backup may be repeated as it was. */
    private Optional<OverwritePolicy> continuation(VolumeRow volume, VolumeRewrite rewrite) {
        return RewriteRow.describe(volume)
                .flatMap(_ -> rewrite.unfinished())
                .filter(row ->
                        row.progress().undo() == RewriteProgress.Undo.DELETION
                                && row.source().sameContent(content.source()))
                .map(_ -> GUARDED);
    }

    /**
     * Restores to a new volume of at least {@code minimumBytes}, and deletes it if that fails. It
     * takes the hold first, because the volume is unprotected from its creation until its rewrite
     * starts.
     */
    private RestoreReport toNewVolume(
            String name, RewriteRequest request, long minimumBytes, RestoreOptions wanted) {
        RestoredVolumeCreation creation =
                new RestoredVolumeCreation(cluster, backup, content.saved(), wanted, warnings);
        while (true) {
            try {
                return createAndFill(
                        name,
                        request,
                        () -> creation.run(name, Math.max(minimumBytes, backup.size())),
                        inheritance(wanted));
            } catch (StorageException e) {
                if (!creation.relaxAfter(e) || cluster.findVolume(name).isPresent()) {
                    throw e;
                }
            }
        }
    }

    private RestoreReport createAndFill(
            String name,
            RewriteRequest request,
            Supplier<VolumeRow> creation,
            Inheritance inheritance) {
        BackupHold hold = hold(request.id(), name);
        VolumeRow volume;
        try {
            volume = creation.get();
        } catch (RuntimeException e) {
            hold.release();
            throw e;
        }
        VolumeRewrite rewrite = new VolumeRewrite(cluster, volume, warnings);
        rewrite.completeWith(() -> inheritance.complete(volume));
        Runnable deletion =
                () -> {
                    if (!rewrite.wasTakenOver()) {
                        delete(volume.id());
                        hold.release();
                    }
                };
        new NewVolumeGuard(volume.name(), deletion, errors)
                .fill(() ->
                        holding(hold, request.id(), name, () -> rewrite.fill(content, request)));

        return report(volume.name(), Optional.empty());
    }

    private RestoreReport holding(
            BackupHold hold, UUID id, String volume, Supplier<VolumeRewrite.Result> rewrite) {
        VolumeRewrite.Result result = RestoreHolds.during(cluster, hold, id, rewrite);
        return report(volume, result.previous());
    }

    private BackupHold hold(UUID id, String volume) {
        return holdFor(id, "a restore to volume '" + volume + "'");
    }

    private BackupHold holdFor(UUID id, String purpose) {
        BackupHold hold = backups.hold(backup, id, purpose + " (" + Heartbeats.owner() + ")");
        hold.warning().ifPresent(warnings);
        return hold;
    }

    private void checkFit(VolumeRow existing, boolean encrypted, int blockBytes) {
        String name = existing.name();
        if ((backup.encrypted() || encrypted) && existing.policy().key().isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "volume '%s' is not encrypted: restore to a new one, with --master-key FILE"
                            .formatted(name));
        }
        if (existing.blockBytes() != blockBytes) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the backup has %d-byte blocks, but volume '%s' has %d-byte blocks: restore to a new one, or override the size with --block-size"
                            .formatted(blockBytes, name, existing.blockBytes()));
        }
        if (existing.sizeBytes() < backup.size()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the backup needs %s, but volume '%s' has %s: grow it first, or restore to a new one"
                            .formatted(
                                    new ByteSize(backup.size()),
                                    name,
                                    new ByteSize(existing.sizeBytes())));
        }
    }

    /**
     * Deletes the new volume after a failed restore. Another volume may have taken its name since.
     */
    private void delete(VolumeId id) {
        for (String name : cluster.names(List.of(id)).values()) {
            // An earlier metadata leader ignores the id in the command.
            if (cluster.findVolume(name).filter(volume -> volume.id().equals(id)).isPresent()) {
                VolumeDeletion.discard(
                        cluster, new Command.DeleteVolume(name, /* force= */ true).expecting(id));
            }
        }
    }

    private RestoreReport report(String target, Optional<SnapshotName> saved) {
        return new RestoreReport(
                new TransferReport(
                        "restored",
                        target,
                        backup.fullName(),
                        "backup",
                        backup.data(),
                        (System.nanoTime() - startNanos) / 1e9,
                        saved.map(SnapshotName::toString)),
                content.skipped());
    }
}
