package io.ashlar.metadata.model.replication;

import io.ashlar.common.id.SnapshotId;
import java.util.stream.IntStream;

/**
 * One snapshot of each volume of a group.
 *
 * @param id the id of the first volume's snapshot, which those of the others follow; 0 until the
 *     event that requests them is applied
 * @param atMillis the time of the content by this cluster's clock, in ms since 1970
 */
public record ReplicationPoint(long id, Kind kind, long atMillis) {

    /** The purpose of the snapshots. */
    public enum Kind {
        /** A primary offers them, and takes them at one instant. */
        OFFERED,
        /** A demoted primary offers them. */
        FINAL,
        /** They equal a point of the other cluster. */
        RECEIVED,
        /** They show which blocks an abandoned transfer has written. */
        TEMPORARY,
        /** They have data that the other cluster lacks. Only a user deletes them. */
        DIVERGED
    }

    /** Returns the name of the snapshots. */
    public String name() {
        return switch (kind) {
                    case OFFERED, FINAL, RECEIVED -> "point-";
                    case TEMPORARY -> "partial-";
                    case DIVERGED -> "diverged-";
                }
                + id;
    }

    /** Returns the snapshot of the volume with this index in the group. */
    public SnapshotId snapshot(int volume) {
        return new SnapshotId(id + volume);
    }

    /**
     * Whether a snapshot has the name of a point that its id can belong to. A promotion leaves such
     * snapshots.
     */
    public static boolean isNamedAsPoint(SnapshotId snapshot, String name) {
        return IntStream.range(0, ReplicationRow.MAX_VOLUMES)
                .mapToObj(index -> new ReplicationPoint(snapshot.value() - index, Kind.RECEIVED, 0))
                .anyMatch(point -> point.name().equals(name));
    }
}
