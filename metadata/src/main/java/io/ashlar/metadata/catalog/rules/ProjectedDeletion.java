package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Computes what deleting volumes and snapshots would free. It follows the reference counts as the
 * deletion itself does: a snapshot stays for its clones, and a deleted parent goes with its last
 * clone.
 */
public final class ProjectedDeletion {

    private final SpaceAccounts accounts;
    private final Map<VolumeId, VolumeSpace> affected = new HashMap<>();
    private final Set<VolumeId> deletedVolumes = new HashSet<>();
    private final Set<SnapshotKey> deletedSnapshots = new HashSet<>();
    private final Set<SnapshotKey> removed = new HashSet<>();
    private final Map<SnapshotKey, Integer> released = new HashMap<>();

    public ProjectedDeletion(SpaceAccounts accounts) {
        this.accounts = accounts;
    }

    /** Adds a volume with all its snapshots. */
    public ProjectedDeletion volume(VolumeId id) {
        VolumeSpace volume = affected.computeIfAbsent(id, accounts::volume);
        if (deletedVolumes.add(id)) {
            volume.row().parent().ifPresent(this::release);
            volume.snapshots().forEach(this::snapshot);
        }
        return this;
    }

    /** Adds a snapshot. */
    public ProjectedDeletion snapshot(SnapshotRow row) {
        affected.computeIfAbsent(row.volume(), accounts::volume);
        deletedSnapshots.add(row.key());
        removeIfUnused(row);
        return this;
    }

    private void release(Origin origin) {
        released.merge(origin.key(), 1, Integer::sum);
        accounts.volume(origin.volume()).snapshots().stream()
                .filter(row -> row.id().equals(origin.snapshot()))
                .forEach(this::removeIfUnused);
    }

    private void removeIfUnused(SnapshotRow row) {
        if ((row.deleted() || deletedSnapshots.contains(row.key()))
                && row.references() <= released.getOrDefault(row.key(), 0)
                && removed.add(row.key())) {
            affected.computeIfAbsent(row.volume(), accounts::volume);
            row.origin().ifPresent(this::release);
        }
    }

    /** Returns the bytes that the deletions free; empty if that is not known. */
    public Optional<Long> frees() {
        long bytes = 0;
        for (VolumeSpace volume : affected.values()) {
            if (!volume.known()) {
                return Optional.empty();
            }
            boolean stays = !volume.row().deleted() && !deletedVolumes.contains(volume.row().id());
            bytes += volume.used() - volume.used(stays, row -> !removed.contains(row.key()));
        }
        return Optional.of(bytes);
    }
}
