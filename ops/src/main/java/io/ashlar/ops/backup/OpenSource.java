package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.ops.attach.NbdAddress;
import io.ashlar.ops.attach.NbdImage;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupHold;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.FrameCache;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.snapshot.VolumeExports;
import io.ashlar.ops.source.SourceImage;
import io.ashlar.ops.source.SourceSamples;
import io.ashlar.ops.volume.MissingDataLabel;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The backup or NBD export of a {@link SourceRow}, opened by a runner. */
public final class OpenSource implements AutoCloseable {

    private final SourceRow row;
    private final SourceImage image;
    private final Runnable closeStore;

    private OpenSource(SourceRow row, SourceImage image, Runnable closeStore) {
        this.row = row;
        this.image = image;
        this.closeStore = closeStore;
    }

    /**
     * Opens a source, and checks that it is the one with which the volume was created. A backup's
     * hold gets heartbeats until the source is closed.
     *
     * @throws StorageException with the reason why it cannot be used
     */
    public static OpenSource open(
            ClusterAccess cluster,
            SourceRow row,
            String owner,
            FrameCache cache,
            Consumer<String> warnings) {
        OpenSource source =
                row.source().kind() == RewriteSource.Kind.IMPORT
                        ? new OpenSource(
                                row, NbdImage.open(NbdAddress.parse(row.source().name())), () -> {})
                        : openBackup(cluster, row, owner, cache, warnings);
        try {
            source.check(row.progress().samples());
            return source;
        } catch (RuntimeException e) {
            source.close();
            throw e;
        }
    }

    private static OpenSource openBackup(
            ClusterAccess cluster,
            SourceRow row,
            String owner,
            FrameCache cache,
            Consumer<String> warnings) {
        Backups store = BackupStoreAccess.of(row.source()).open(cluster, /* uncached= */ false);
        Optional<BackupHold> hold = Optional.empty();
        try {
            Backups backups = store.warningTo(warnings);
            Backup backup = find(backups, row.source());
            BackupHold held = backups.hold(backup, row.id(), owner);
            hold = Optional.of(held);
            held.warning().ifPresent(warnings);
            MissingDataLabel missing = new MissingDataLabel(cluster, row.volume());
            return new OpenSource(
                    row,
                    backups.image(
                            backup,
                            cache,
                            row.source().skipUnreadable()
                                    ? Optional.of(range -> missing.add(List.of(range)))
                                    : Optional.empty()),
                    () -> {
                        held.close();
                        store.close();
                    });
        } catch (RuntimeException e) {
            hold.ifPresent(BackupHold::close);
            store.close();
            throw e;
        }
    }

    /** Returns a source's backup, and refuses another one that has taken its name. */
    public static Backup find(Backups backups, RewriteSource source) {
        SnapshotName name = VolumeExports.parseSnapshotName(source.name());
        Backup backup = backups.find(name.volume(), Optional.of(name.snapshot()));
        if (!Backups.version(backup).equals(source.version())) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "backup '%s' is not the one whose restore has begun".formatted(name));
        }
        return backup;
    }

    public SourceImage image() {
        return image;
    }

    /** Checks that an NBD export has not changed. A backup cannot. */
    public void check(List<SourceProgress.Sample> samples) {
        if (row.source().kind() == RewriteSource.Kind.IMPORT) {
            SourceSamples.check(image, row.source().bytes(), samples, row.id());
        }
    }

    @Override
    public void close() {
        try {
            image.close();
        } finally {
            closeStore.run();
        }
    }
}
