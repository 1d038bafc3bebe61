package io.ashlar.ops.volume;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.RewriteProgress.Undo;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeUsage;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.backup.store.ExtentBytes;
import io.ashlar.ops.backup.store.SnapshotCopy;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.backup.store.StoredBytes;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.FreeSpace;
import io.ashlar.ops.cluster.SpaceQueries;
import io.ashlar.ops.snapshot.VolumeExports;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Reserves the space of a rewrite before its first write. It asks for an upper bound of what the
 * rewrite stores, less a lower bound of what it frees. The first bounds come from block maps. Only
 * if they do not fit is the data read, to count its {@link StoredBytes}.
 *
 * @param end the offset below which the rewrite replaces the data
 */
record RewriteSpace(
        ClusterAccess cluster, RewriteAttempt attempt, RewriteTarget target, Undo undo, long end) {

    /** Returns what a user can do about a rewrite without room. */
    static String remedy(ClusterAccess cluster, RewriteRow row, VolumeRow volume) {
        if (row.source().kind() == RewriteSource.Kind.REVERT) {
            return "free space, or clone the snapshot instead";
        }
        Undo wanted = row.progress().undo();
        String remedy =
                wanted == Undo.SNAPSHOT && cluster.hasCommandLineOptions()
                        ? "free space, or add --no-snapshot to replace the old content without a way back"
                        : "free space, or add a device";
        if (StoredBytes.compresses(volume) || volume.policy().key().isPresent()) {
            return remedy;
        }
        return remedy
                + "; data that compresses needs less "
                + (wanted == Undo.DELETION
                        ? "with --compression=zstd"
                        : "after 'ashlar volume set %s --compression zstd'"
                                .formatted(volume.name()));
    }

    /**
     * Reserves the space, and records that writing begins.
     *
     * @throws StorageException {@code NO_SPACE} if a device has no room
     */
    void reserve(RewriteContent content, Optional<SnapshotSource> previous) {
        VolumeRow volume = target.volume();
        Set<DeviceId> devices =
                view().locations().values().stream()
                        .map(LocationRow::device)
                        .collect(Collectors.toSet());
        FreeSpace space = new FreeSpace(cluster, devices::contains);
        ExtentBytes needed = content.space(volume, previous);
        ExtentBytes replaced =
                attempt.row().progress().mixed()
                        ? attempt.written()
                        : unshared((_, ranges) -> ExtentBytes.ofData(volume, ranges));
        long saved = replaced.total() == 0 ? 0 : maxSavedBytes(cluster, volume);
        ExtentBytes freed = replaced.minusInEach(saved);
        long plainBytes = needed.total();
        // A device that learns of a reservation late counts the writes until then twice.
        boolean tight = space.bytes().anyMatch(free -> free < 3 * plainBytes);
        if (FreeSpace.attempt(beginning(needed, freed)).isPresent()) {
            // An undo needs all that the new data has left after compression.
            if (undo != Undo.SNAPSHOT) {
                target.countPlain();
            }
        } else {
            needed = content.exactSpace(volume, previous).orElse(needed);
            if (saved > 0) {
                freed =
                        freed.combine(
                                unshared((source, ranges) ->
                                        StoredBytes.atLeast(volume).read(source, ranges)),
                                Math::max);
            }
            var _ = space.retryWhileGrowing(beginning(needed, freed));
        }
        if (tight) {
            attempt.awaitReservation();
        }
    }

    private Supplier<RewriteRow> beginning(ExtentBytes needed, ExtentBytes freed) {
        return () -> {
            cluster.checkNotCancelled();
            attempt.begin(undo, needed, freed);
            return attempt.row();
        };
    }

    /**
     * Returns an upper bound of what compression saves in any mirror. The devices' reports decide,
     * because a volume without the setting may have compressed blocks.
     */
    static long maxSavedBytes(ClusterAccess cluster, VolumeRow volume) {
        if (volume.policy().key().isPresent()) {
            return 0;
        }
        if (StoredBytes.compresses(volume)) {
            return Long.MAX_VALUE; // the saving may have grown since the last report
        }
        // A new leader has no sizes yet.
        List<VolumeUsage> usage =
                new Polling()
                        .await(
                                FreeSpace.STEADY,
                                () -> SpaceQueries.volumes(cluster, List.of(volume.id())),
                                now -> now.isEmpty() || now.getFirst().bytes().isPresent());
        return usage.stream()
                .findFirst()
                .flatMap(VolumeUsage::bytes)
                .map(VolumeUsage.Bytes::saved)
                .orElse(Long.MAX_VALUE);
    }

    /**
     * Returns a lower bound of the replaced data that no snapshot shares. A block that any snapshot
     * shares is in the newest.
     */
    private ExtentBytes unshared(
            BiFunction<Supplier<BulkClient>, SnapshotCopy.Ranges, ExtentBytes> count) {
        VolumeRow volume = target.volume();
        if (undo != Undo.NONE && !attempt.row().progress().mixed()) {
            return new ExtentBytes(volume);
        }
        List<SnapshotRow> snapshots = view().snapshots();
        if (volume.origin().isPresent()
                || (!snapshots.isEmpty()
                        && (snapshots.getLast().deleted() || !snapshots.getLast().taken()))) {
            return new ExtentBytes(volume);
        }
        ExtentBytes current =
                count.apply(
                        () -> BulkClient.attach(target.export(), List.of()),
                        SnapshotCopy.allocated(target.export(), end));
        if (snapshots.isEmpty()) {
            return current;
        }
        SnapshotSource newest = new VolumeExports(cluster).source(volume.name());
        return current.minus(count.apply(newest::open, SnapshotCopy.allocated(newest, end)));
    }

    private VolumeView view() {
        VolumeRow volume = target.volume();
        return Answers.retryWhileUnavailable(() -> cluster.volume(volume.name(), volume.id()));
    }
}
