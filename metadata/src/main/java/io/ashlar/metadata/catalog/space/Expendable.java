package io.ashlar.metadata.catalog.space;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Data that may be deleted for space. */
sealed interface Expendable {

    SpaceOrder.Rank rank();

    /** Returns the time of the data, in ms since 1970. Within a rank, the oldest goes first. */
    long atMillis();

    /** Returns the snapshots that go with it. */
    List<SnapshotRow> snapshots();

    /** Returns the volumes in which its deletion frees space. */
    default List<VolumeId> volumes() {
        return snapshots().stream().map(SnapshotRow::volume).toList();
    }

    /** Returns the references to parent snapshots that end with it. */
    default List<Origin> parents() {
        return List.of();
    }

    /** A deleted volume that can still be undeleted. */
    record Volume(DeletedVolume row, Optional<Origin> origin, List<SnapshotRow> snapshots)
            implements Expendable {
        @Override
        public List<Origin> parents() {
            return Stream.concat(
                            origin.stream(),
                            snapshots.stream()
                                    .filter(each -> each.references() == 0)
                                    .flatMap(each -> each.origin().stream()))
                    .toList();
        }

        @Override
        public SpaceOrder.Rank rank() {
            return SpaceOrder.Rank.DELETED_VOLUME;
        }

        @Override
        public long atMillis() {
            return row.deletedMillis();
        }

        @Override
        public List<VolumeId> volumes() {
            return Stream.concat(Stream.of(row.volume()), parents().stream().map(Origin::volume))
                    .toList();
        }
    }

    /** A point of a replication group. */
    record Point(String group, ReplicationPoint point, List<SnapshotRow> snapshots)
            implements Expendable {
        @Override
        public SpaceOrder.Rank rank() {
            return point.kind() == ReplicationPoint.Kind.OFFERED
                    ? SpaceOrder.Rank.OFFERED_POINT
                    : SpaceOrder.Rank.EARLIER_POINT;
        }

        @Override
        public long atMillis() {
            return point.atMillis();
        }
    }

    /** A snapshot that a schedule has taken. */
    record Snapshot(SnapshotRow row) implements Expendable {
        @Override
        public SpaceOrder.Rank rank() {
            return SpaceOrder.Rank.SCHEDULED_SNAPSHOT;
        }

        @Override
        public long atMillis() {
            return row.atMillis();
        }

        @Override
        public List<SnapshotRow> snapshots() {
            return List.of(row);
        }
    }
}
