package io.ashlar.metadata.catalog.space;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.VolumeSpace;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the deletions that free a number of bytes on one device. Snapshots share blocks, so it
 * computes what each combination frees, instead of adding up single figures.
 */
final class Selection {

    private final Map<VolumeId, VolumeSpace> volumes;
    private final Set<SnapshotKey> snapshots = new HashSet<>();
    private final Set<VolumeId> purged = new HashSet<>();
    private final Map<VolumeId, Long> freed = new HashMap<>();
    private final Map<SnapshotKey, Integer> released = new HashMap<>();
    private long freedBytes;

    private Selection(Map<VolumeId, VolumeSpace> volumes) {
        this.volumes = volumes;
    }

    /** Returns what deleting all candidates frees in one volume. */
    static long frees(VolumeSpace volume, List<Expendable> candidates) {
        Selection selection = new Selection(Map.of(volume.row().id(), volume));
        candidates.forEach(candidate -> selection.mark(candidate, true));
        return selection.freedIn(volume);
    }

    /**
     * Takes candidates in their order until they free enough, and then spares those that are not
     * needed for that. Returns none if all together free too little.
     */
    static List<Expendable> freeing(
            long bytes, List<Expendable> ordered, Map<VolumeId, VolumeSpace> volumes) {
        Selection selection = new Selection(volumes);
        int count = 0;
        while (selection.freedBytes < bytes) {
            if (count == ordered.size()) {
                return List.of();
            }
            selection.select(ordered.get(count++), true);
        }
        List<Expendable> needed = new ArrayList<>();
        for (Expendable candidate : ordered.subList(0, count).reversed()) {
            selection.select(candidate, false);
            if (selection.freedBytes < bytes) {
                selection.select(candidate, true);
                needed.add(candidate);
            }
        }
        return needed.reversed();
    }

    private void select(Expendable candidate, boolean deleted) {
        mark(candidate, deleted);
        for (VolumeId id : candidate.volumes()) {
            VolumeSpace volume = volumes.get(id);
            if (volume != null) {
                long bytes = freedIn(volume);
                freedBytes += bytes - freed.getOrDefault(id, 0L);
                freed.put(id, bytes);
            }
        }
    }

    private void mark(Expendable candidate, boolean deleted) {
        candidate.snapshots().stream()
                .map(SnapshotRow::key)
                .forEach(deleted ? snapshots::add : snapshots::remove);
        candidate
                .parents()
                .forEach(parent -> released.merge(parent.key(), deleted ? 1 : -1, Integer::sum));
        if (candidate instanceof Expendable.Volume(DeletedVolume row, _, _)) {
            if (deleted) {
                purged.add(row.volume());
            } else {
                purged.remove(row.volume());
            }
        }
    }

    private long freedIn(VolumeSpace volume) {
        boolean stays = !volume.row().deleted() && !purged.contains(volume.row().id());
        return stored(volume, volume.used() - volume.used(stays, this::stays));
    }

    /** A deleted snapshot keeps its data until its last clone is gone. */
    private boolean stays(SnapshotRow row) {
        return row.references() > released.getOrDefault(row.key(), 0)
                || !(row.deleted() || snapshots.contains(row.key()));
    }

    /**
     * Estimates the space that a part of a volume's data takes, from the volume's compression
     * ratio.
     */
    static long stored(VolumeSpace volume, long bytes) {
        return bytes == 0 ? 0 : bytes - (long) ((double) bytes / volume.used() * volume.saved());
    }
}
