package io.ashlar.ops.action;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.backup.Backup;
import io.ashlar.ops.backup.Backups;
import io.ashlar.ops.backup.ImageFile;
import io.ashlar.ops.backup.RestoreTarget;
import io.ashlar.ops.report.RestoreReport;
import io.ashlar.ops.report.TransferReport;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Writes a backup to a new volume, over an existing one, or to an image file. */
public final class BackupRestore {
    private final ClusterAccess cluster;
    private final Backups backups;
    private final Backup backup;
    private final boolean skipUnreadable;
    private final Consumer<String> warnings;
    private final Consumer<String> errors;
    private final Supplier<Progress> newProgress;
    private final long startNanos = System.nanoTime();
    private List<Backups.Skipped> skipped = List.of();

    public BackupRestore(
            ClusterAccess cluster,
            Backups backups,
            Backup backup,
            boolean skipUnreadable,
            Supplier<Progress> newProgress,
            Consumer<String> warnings,
            Consumer<String> errors) {
        this.cluster = cluster;
        this.backups = backups;
        this.backup = backup;
        this.skipUnreadable = skipUnreadable;
        this.warnings = warnings;
        this.errors = errors;
        this.newProgress = newProgress;
    }

    /** Restores to a raw image file, which needs no cluster. */
    public RestoreReport toFile(Path file, boolean overwrite) {
        try (ImageFile image = ImageFile.create(file, backup.size(), overwrite)) {
            write(image);
            image.commit();
        }
        return report(file.toString(), Optional.empty());
    }

    /**
     * Restores to a volume. If it creates the volume and then fails, it deletes the volume again.
     *
     * @param blockSize the logical block size, instead of the one that the backup records
     * @param labels the labels of the volume, if it is new
     */
    public RestoreReport toVolume(
            String name,
            Optional<OverwritePolicy> overwrite,
            VolumePolicy policy,
            Optional<Integer> blockSize,
            Map<String, String> labels) {
        int blockBytes = blockSize.orElseGet(() -> backups.blockBytes(backup));
        Optional<VolumeRow> existing = cluster.findVolume(name);
        if (existing.isEmpty()) {
            VolumeId id = create(name, policy, blockBytes, labels);
            new NewVolumeGuard(name, () -> delete(id), errors).fill(() -> write(name, id, false));
            return report(name, Optional.empty());
        }
        OverwritePolicy options =
                overwrite.orElseThrow(() ->
                        new StorageException(
                                ErrorCode.ALREADY_EXISTS,
                                "volume '%s' exists: name another with --to, or add --overwrite to replace its content"
                                        .formatted(name)));
        checkFit(existing.get(), policy.key().isPresent(), blockBytes);
        if (policy.hasMirrorRules() && !policy.sameMirrorRules(existing.get().policy())) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "volume '%s' exists, and a restore does not change its device class, strict zones or minimum number of copies: use 'ashlar volume set'"
                            .formatted(name));
        }
        OverwriteGuard guard = new OverwriteGuard(cluster, existing.get(), warnings);
        Optional<SnapshotName> saved = guard.prepare("restore", options, () -> verify(name));
        try {
            write(name, existing.get().id(), true);
        } catch (RuntimeException | OutOfMemoryError e) {
            throw guard.partial(e, "restored", saved);
        }
        return report(name, saved);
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

    /** Reads the whole backup as the restore will, and discards the data. */
    private void verify(String volume) {
        try {
            write(RestoreTarget.DISCARD);
        } catch (StorageException e) {
            throw new StorageException(
                    e.code(), "%s; volume '%s' is unchanged".formatted(e.getMessage(), volume), e);
        }
    }

    private VolumeId create(
            String name, VolumePolicy policy, int blockBytes, Map<String, String> labels) {
        if (backup.encrypted() && policy.key().isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "volume '%s' was encrypted when it was saved: add --master-key FILE to encrypt the new one"
                            .formatted(backup.volume()));
        }
        return new VolumeCreation(cluster, labels)
                .create(name, backup.size(), 0, policy, blockBytes)
                .volume()
                .id();
    }

    private void write(String name, VolumeId id, boolean zeroFirst) {
        try (BulkClient volume = new VolumeExports(cluster).attach(name, id)) {
            if (zeroFirst) {
                volume.zero(0, volume.bytes());
            }
            write(RestoreTarget.of(volume));
        }
    }

    private void write(RestoreTarget target) {
        Progress progress = newProgress.get();
        try {
            skipped =
                    backups.restoreTo(
                            backup,
                            target,
                            skipUnreadable,
                            done -> progress.show(done, backup.size()));
        } finally {
            progress.end();
        }
    }

    /**
     * Deletes the new volume after a failed restore. Forcing the deletion is safe, because only
     * this restore can have the volume attached. Another volume may have taken its name since.
     */
    private void delete(VolumeId id) {
        for (String name : cluster.names(List.of(id)).values()) {
            // An earlier metadata leader ignores the id in the command.
            if (cluster.findVolume(name).filter(volume -> volume.id().equals(id)).isPresent()) {
                cluster.submit(
                        new Command.DeleteVolume(
                                name,
                                /* force= */ true,
                                /* snapshots= */ false,
                                /* keepSnapshots= */ false,
                                Optional.of(id)),
                        Answer.Done.class);
            }
        }
    }

    private RestoreReport report(String target, Optional<SnapshotName> saved) {
        return new RestoreReport(
                new TransferReport(
                        "restored",
                        target,
                        backup.volume() + "@" + backup.name(),
                        "backup",
                        backup.data(),
                        (System.nanoTime() - startNanos) / 1e9,
                        saved.map(SnapshotName::toString)),
                skipped.stream()
                        .map(range -> new RestoreReport.Range(range.offset(), range.length()))
                        .toList());
    }
}
