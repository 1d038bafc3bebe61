package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Relates the reported data of one volume's extents to its snapshots in the tables. The sums omit
 * the extents whose space is not known. They follow a deletion at once, before the devices reclaim
 * the space.
 */
public final class VolumeSpace {

    private final VolumeRow row;
    private final List<SnapshotRow> snapshots;
    private final List<ExtentGroup> extents;
    private final boolean known;
    private final long used;

    VolumeSpace(
            VolumeRow row, List<SnapshotRow> snapshots, List<ExtentGroup> extents, boolean known) {
        this.row = row;
        this.snapshots = snapshots;
        this.extents = extents;
        this.known = known;
        this.used = used(!row.deleted(), _ -> true);
    }

    public VolumeRow row() {
        return row;
    }

    /** Returns all snapshots, including deleted ones that clones keep. */
    public List<SnapshotRow> snapshots() {
        return snapshots;
    }

    /**
     * Returns the parent snapshot. A clone that was flattened or deleted still has it through its
     * older snapshots.
     */
    public Optional<Origin> parent() {
        return Views.parent(row, snapshots);
    }

    /** Whether the space of every extent is known. */
    public boolean known() {
        return known;
    }

    /** Returns the size of all mirrors; 0 for a deleted volume. */
    public long provisioned() {
        return row.deleted() ? 0 : row.sizeBytes() * row.policy().mirrors();
    }

    /** Returns what the mirrors store. */
    public long used() {
        return used;
    }

    /** Returns the part of {@link #used()} that compression saves. */
    public long saved() {
        return Math.min(used, extents.stream().mapToLong(ExtentGroup::saved).sum());
    }

    /**
     * Returns what the mirrors would store for only these snapshots, and the current content if
     * {@code current}.
     */
    public long used(boolean current, Predicate<SnapshotRow> kept) {
        BitSet indexes = indexes(kept);
        long bytes = 0;
        for (ExtentGroup group : extents) {
            bytes += group.copies() * group.bytes(current, indexes);
        }
        return bytes;
    }

    /** Like {@link #used(boolean, Predicate)}, for one mirror. */
    public long data(boolean current, Predicate<SnapshotRow> kept) {
        BitSet indexes = indexes(kept);
        long bytes = 0;
        for (ExtentGroup group : extents) {
            bytes += group.bytes(current, indexes);
        }
        return bytes;
    }

    /**
     * Returns the most data that one mirror may hold for snapshots which the reports do not show
     * yet.
     */
    long unreportedData() {
        long bytes = 0;
        for (int i = 0; i < snapshots.size(); i++) {
            int index = i;
            if (!known || extents.stream().anyMatch(group -> group.unreported(index))) {
                bytes += snapshots.get(i).sizeBytes();
            }
        }
        return bytes;
    }

    private BitSet indexes(Predicate<SnapshotRow> wanted) {
        BitSet indexes = new BitSet(snapshots.size());
        for (int i = 0; i < snapshots.size(); i++) {
            indexes.set(i, wanted.test(snapshots.get(i)));
        }
        return indexes;
    }
}
