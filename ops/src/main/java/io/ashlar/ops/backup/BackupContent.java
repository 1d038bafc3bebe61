package io.ashlar.ops.backup;

import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.ExtentBytes;
import io.ashlar.ops.backup.store.RestoreTarget;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.backup.store.StoredBytes;
import io.ashlar.ops.cluster.Progress;
import io.ashlar.ops.volume.RewriteContent;
import io.ashlar.ops.volume.RewriteContent.Start;
import io.ashlar.ops.volume.RewriteTarget;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A backup as the source of a restore. One thread uses it. */
final class BackupContent implements RewriteContent {

    private final Backups backups;
    private final Backup backup;
    private final RewriteSource source;
    private final Supplier<Progress> newProgress;
    private List<MissingData.Range> skipped = List.of();
    private Backups.@Nullable Original saved;

    BackupContent(
            BackupStoreAccess store,
            Backups backups,
            Backup backup,
            boolean skipUnreadable,
            Supplier<Progress> newProgress) {
        this.backups = backups;
        this.backup = backup;
        this.newProgress = newProgress;
        this.source =
                new RewriteSource(
                        RewriteSource.Kind.RESTORE,
                        backup.fullName(),
                        Backups.version(backup),
                        0,
                        StoreLocation.ifRecordable(store.location()).orElse(""),
                        store.recordedKeySource(),
                        skipUnreadable);
    }

    /** Replaces what {@link #saved} returns. */
    void describeAs(Backups.Original later) {
        saved = later;
    }

    /** Returns what the backup records of its volume. Only the first call reads the store. */
    Backups.Original saved() {
        if (saved == null) {
            saved = backups.settings(backup);
        }
        return saved;
    }

    @Override
    public RewriteSource source() {
        return source;
    }

    /** Reads the whole backup as the restore will, and discards the data. */
    @Override
    public void check() {
        read(RestoreTarget.DISCARD, /* isCheck= */ true);
    }

    @Override
    public ExtentBytes space(VolumeRow volume, Optional<SnapshotSource> previous) {
        return backups.sizeIn(volume, backup)
                .combine(
                        RewriteContent.spaceToUndo(volume, previous, volume.sizeBytes()),
                        Math::max);
    }

    @Override
    public Optional<ExtentBytes> exactSpace(VolumeRow volume, Optional<SnapshotSource> previous) {
        if (!StoredBytes.compresses(volume)) {
            return Optional.empty();
        }
        StoredBytes stored = StoredBytes.atMost(volume);
        read(stored, /* isCheck= */ true);
        return Optional.of(
                stored.bytes()
                        .combine(
                                RewriteContent.exactSpaceToUndo(
                                        volume, previous, volume.sizeBytes()),
                                Math::max));
    }

    @Override
    public long write(RewriteTarget target, Optional<SnapshotSource> previous, Start start) {
        if (start != Start.UNCHANGED || SnapshotSource.hasData(target.export())) {
            target.discard(target.volume().sizeBytes());
        }
        writeTo(target);
        return backup.data();
    }

    /** Writes the backup to a target that reads as zeros. */
    void writeTo(RestoreTarget target) {
        List<MissingData.Range> lacked = MissingData.ranges(saved().labels(), backup.size());
        skipped =
                Stream.concat(lacked.stream(), read(target, /* isCheck= */ false).stream())
                        .toList();
    }

    private List<MissingData.Range> read(RestoreTarget target, boolean isCheck) {
        Progress progress = newProgress.get();
        try {
            return backups.restoreTo(
                    backup,
                    target,
                    source.skipUnreadable(),
                    isCheck
                            ? done -> progress.showCheck(done, backup.size())
                            : done -> progress.show(done, backup.size()));
        } finally {
            progress.end();
        }
    }

    @Override
    public List<MissingData.Range> skipped() {
        return skipped;
    }
}
