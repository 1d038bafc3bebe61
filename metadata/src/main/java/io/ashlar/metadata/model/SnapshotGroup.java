package io.ashlar.metadata.model;

import io.ashlar.common.id.SnapshotId;
import java.util.List;

/**
 * A snapshot's membership in a group. The snapshots of a group show several volumes at the same
 * instant, and either all or none of them are taken.
 *
 * @param first the id of the group and of its first snapshot; the others have consecutive ids
 * @param size the number of snapshots in the group
 * @param stage the progress of this snapshot
 * @param epoch the lease epoch of the coordinator that reported this stage; 0 if none has
 */
public record SnapshotGroup(SnapshotId first, int size, Stage stage, long epoch) {

    /** The stages that the coordinators of a group's volumes pass through together. */
    public enum Stage {
        /** The coordinator has not reported yet. */
        PLANNED,
        /** The coordinator serves the volume, and could take the snapshot now. */
        READY,
        /**
         * The coordinator holds back new writes. Once all coordinators of the group do so, each
         * sets its snapshot point.
         */
        HOLDING,
        /** The snapshot point is on stable storage. */
        CUT,
        /** The snapshot points of the whole group are on stable storage. */
        TAKEN
    }

    /** Whether all snapshots of a group have reached this stage. True for an empty list. */
    public static boolean reached(List<SnapshotRow> group, Stage stage) {
        return group.stream()
                .flatMap(row -> row.group().stream())
                .allMatch(of -> of.stage().compareTo(stage) >= 0);
    }

    /** Returns the id of the group's last snapshot. */
    public SnapshotId last() {
        return new SnapshotId(first.value() + size - 1);
    }

    /** Returns a copy with this stage, reported in epoch {@code by}. */
    public SnapshotGroup at(Stage next, long by) {
        return new SnapshotGroup(first, size, next, by);
    }
}
