package io.ashlar.metadata.model;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import java.util.List;
import java.util.Optional;

/**
 * The space of one volume. The data that a clone reads from its parent counts for the parent.
 *
 * @param name the text that names it to an operator ({@link VolumeReference})
 * @param parent a clone's parent snapshot as VOLUME@NAME; otherwise empty
 * @param snapshotCount its snapshots, including deleted ones that clones keep
 * @param bytes empty until an in-sync mirror of each extent has been reported
 */
public record VolumeUsage(
        VolumeId id,
        String name,
        boolean deleted,
        long sizeBytes,
        int mirrors,
        String parent,
        int snapshotCount,
        Optional<Bytes> bytes,
        List<Snapshot> snapshots) {

    /**
     * The stored data of a volume.
     *
     * @param data its current content, counted for one mirror
     * @param used what all mirrors store, including snapshots
     * @param snapshots the part of {@code used} that only snapshots need
     * @param frees what deleting the volume with its snapshots frees on all mirrors. It excludes
     *     what clones keep, and includes deleted parents that nothing else keeps
     * @param saved the part of {@code used} that compression saves
     */
    public record Bytes(long data, long used, long snapshots, long frees, long saved) {}

    /**
     * The space of one snapshot.
     *
     * @param deleted whether only clones keep it
     */
    public record Snapshot(
            SnapshotId id, String name, boolean deleted, Optional<SnapshotBytes> bytes) {}

    /**
     * The stored data of a snapshot.
     *
     * @param data its content, counted for one mirror
     * @param frees what deleting only this snapshot frees on all mirrors
     */
    public record SnapshotBytes(long data, long frees) {}

    /** Copies the list. */
    public VolumeUsage {
        snapshots = List.copyOf(snapshots);
    }
}
