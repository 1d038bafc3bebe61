package io.ashlar.metadata.model;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import java.util.List;
import java.util.Optional;

/**
 * A row of the table snapshots.
 *
 * @param id the key, with the volume
 * @param volume of which it is
 * @param name unique among the volume's snapshots
 * @param sizeBytes of the volume in the epoch that took it; until then, when it was planned
 * @param atMillis when that was, in ms since 1970; for people only
 * @param cuts where it lies in the history of each extent, in order; empty until it is taken
 * @param origin the volume's, when it was asked for: what it shows where the volume had nothing
 * @param heirs how many clones, and snapshots of clones, have it as their origin
 * @param deleted whether it has no name any more, and is there only for its heirs
 * @param group of which it is, if it was asked for together with others
 * @param schedule that made it, and ends it; 0 if somebody did by hand
 */
public record SnapshotRow(
        SnapshotId id,
        VolumeId volume,
        String name,
        long sizeBytes,
        long atMillis,
        List<ExtentCut> cuts,
        Optional<Origin> origin,
        int heirs,
        boolean deleted,
        Optional<SnapshotGroup> group,
        long schedule) {

    /** A snapshot of a volume that is no clone, and that has none. */
    public SnapshotRow(
            SnapshotId id,
            VolumeId volume,
            String name,
            long sizeBytes,
            long atMillis,
            List<ExtentCut> cuts) {
        this(
                id,
                volume,
                name,
                sizeBytes,
                atMillis,
                cuts,
                Optional.empty(),
                0,
                false,
                Optional.empty(),
                0);
    }

    /** Copies the list. */
    public SnapshotRow {
        cuts = List.copyOf(cuts);
    }

    /** Where it is in the table. */
    public SnapshotKey key() {
        return new SnapshotKey(volume, id);
    }

    /**
     * Whether every in-sync mirror has it on stable storage, and the others of its group; else it
     * is planned.
     */
    public boolean taken() {
        return !cuts.isEmpty()
                && group.map(of -> of.stage() == SnapshotGroup.Stage.TAKEN).orElse(true);
    }

    /** The same new snapshot with another id. */
    public SnapshotRow withId(SnapshotId other) {
        return new SnapshotRow(
                other, volume, name, sizeBytes, atMillis, cuts, origin, heirs, deleted, group,
                schedule);
    }

    /** The same snapshot of a group, or further in it. */
    public SnapshotRow inGroup(SnapshotGroup of) {
        return new SnapshotRow(
                id,
                volume,
                name,
                sizeBytes,
                atMillis,
                cuts,
                origin,
                heirs,
                deleted,
                Optional.of(of),
                schedule);
    }

    /** The same snapshot, made by a schedule. */
    public SnapshotRow of(long maker) {
        return new SnapshotRow(
                id, volume, name, sizeBytes, atMillis, cuts, origin, heirs, deleted, group, maker);
    }

    /** The same snapshot, cut at these places. */
    public SnapshotRow taken(List<ExtentCut> places) {
        return new SnapshotRow(
                id, volume, name, sizeBytes, atMillis, places, origin, heirs, deleted, group,
                schedule);
    }

    /** The same snapshot with another size. */
    public SnapshotRow withSize(long bytes) {
        return new SnapshotRow(
                id, volume, name, bytes, atMillis, cuts, origin, heirs, deleted, group, schedule);
    }

    /** The same snapshot with what it shows where its volume had nothing. */
    public SnapshotRow withOrigin(Optional<Origin> from) {
        return new SnapshotRow(
                id, volume, name, sizeBytes, atMillis, cuts, from, heirs, deleted, group, schedule);
    }

    /** The same snapshot with more heirs, or fewer. */
    public SnapshotRow withHeirs(int count) {
        return new SnapshotRow(
                id, volume, name, sizeBytes, atMillis, cuts, origin, count, deleted, group,
                schedule);
    }

    /** The same snapshot without its name. */
    public SnapshotRow asDeleted() {
        return new SnapshotRow(
                id, volume, name, sizeBytes, atMillis, cuts, origin, heirs, true, group, schedule);
    }

    /** Whether both are the same snapshot, taken at the same place. */
    public boolean sameAs(SnapshotRow other) {
        return id.equals(other.id) && volume.equals(other.volume) && cuts.equals(other.cuts);
    }
}
