package io.ashlar.metadata.model;

import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.value.Copy;
import java.util.List;
import java.util.Optional;

/**
 * A row of the snapshots table.
 *
 * @param id the key, together with the volume
 * @param volume the volume that the snapshot belongs to
 * @param name the snapshot's name, which is unique among the volume's snapshots
 * @param sizeBytes the size that the volume's coordinator was using when it took the snapshot.
 *     Until then, this is the volume's size at the time of the request
 * @param atMillis when the snapshot was requested, in ms since 1970; for display only
 * @param cuts for each extent in order, the point in its sequence of writes at which the snapshot
 *     was taken; empty until the snapshot is taken
 * @param origin the volume's parent snapshot, if the volume was a clone when this snapshot was
 *     requested; the parent supplies the blocks that the clone had not written
 * @param references the reference count: the number of clones, and snapshots of clones, that have
 *     this snapshot as their parent
 * @param deleted whether the snapshot was deleted, and is kept only because it is still referenced
 * @param group the snapshot's group, if it was requested together with snapshots of other volumes
 * @param schedule the id of the schedule or job that created it and will delete it; 0 for a manual
 *     snapshot
 * @param publications the NVMe hosts that may read the snapshot. They do not restrict NBD clients
 * @param consistency whether the volume's owner had frozen it
 */
public record SnapshotRow(
        SnapshotId id,
        VolumeId volume,
        String name,
        long sizeBytes,
        long atMillis,
        List<ExtentCut> cuts,
        Optional<Origin> origin,
        int references,
        boolean deleted,
        Optional<SnapshotGroup> group,
        long schedule,
        Publications publications,
        Consistency consistency) {

    /** Creates a manual snapshot without a parent, clones or a group. */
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
                0,
                Publications.NONE,
                Consistency.CRASH);
    }

    /** Copies the list. */
    public SnapshotRow {
        cuts = cuts instanceof ExtentCuts ? cuts : List.copyOf(cuts);
    }

    /** Whether the row is from an abridged view, and lacks its points after the first. */
    public boolean isAbridged() {
        return cuts instanceof ExtentCuts.Abridged;
    }

    /** Returns its key in the snapshots table. */
    public SnapshotKey key() {
        return new SnapshotKey(volume, id);
    }

    /**
     * Whether the snapshot, and every other in its group, is durable on all in-sync mirrors.
     * Otherwise it is only planned.
     */
    public boolean taken() {
        return !cuts.isEmpty()
                && group.map(of -> of.stage() == SnapshotGroup.Stage.TAKEN).orElse(true);
    }

    /** Returns a copy with this id. */
    public SnapshotRow withId(SnapshotId other) {
        return copy().with(SnapshotRow::id, other).build();
    }

    /** Returns a copy with this group and stage. */
    public SnapshotRow inGroup(SnapshotGroup of) {
        return copy().with(SnapshotRow::group, Optional.of(of)).build();
    }

    /** Returns a copy that belongs to this schedule or job. */
    public SnapshotRow of(long maker) {
        return copy().with(SnapshotRow::schedule, maker).build();
    }

    /** Returns a copy with these snapshot points. */
    public SnapshotRow taken(List<ExtentCut> places) {
        return copy().with(SnapshotRow::cuts, places).build();
    }

    /** Returns a copy with this size. */
    public SnapshotRow withSize(long bytes) {
        return copy().with(SnapshotRow::sizeBytes, bytes).build();
    }

    /** Returns a copy with this parent snapshot. */
    public SnapshotRow withOrigin(Optional<Origin> from) {
        return copy().with(SnapshotRow::origin, from).build();
    }

    /** Returns a copy with this reference count. */
    public SnapshotRow withReferences(int count) {
        return copy().with(SnapshotRow::references, count).build();
    }

    /** Returns a copy with these publications. */
    public SnapshotRow withPublications(Publications next) {
        return copy().with(SnapshotRow::publications, next).build();
    }

    /** Returns a copy with this consistency. */
    public SnapshotRow withConsistency(Consistency next) {
        return copy().with(SnapshotRow::consistency, next).build();
    }

    /** Returns a copy that is marked as deleted. */
    public SnapshotRow asDeleted() {
        return copy().with(SnapshotRow::deleted, true).build();
    }

    /** Whether both rows describe the same snapshot with the same snapshot points. */
    public boolean sameAs(SnapshotRow other) {
        return id.equals(other.id)
                && volume.equals(other.volume)
                && ((isAbridged() || other.isAbridged())
                        ? cuts.size() == other.cuts.size()
                                && cuts.getFirst().equals(other.cuts.getFirst())
                        : cuts.equals(other.cuts));
    }

    private Copy<SnapshotRow> copy() {
        return Copy.of(SnapshotRow.class, this);
    }
}
