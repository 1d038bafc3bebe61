package io.ashlar.metadata.table;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.EndedSnapshot;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerVolume;
import io.ashlar.metadata.model.SnapshotHeir;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Tally;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumeRow;
import java.util.UUID;

/** The mapping tables at one point of the log. */
public interface TablesView {

    /** Volume id to its row. */
    TableView<VolumeId, VolumeRow> volumes();

    /** Volume name to its id: an index over {@link #volumes()}. */
    TableView<String, VolumeId> names();

    /**
     * Creation request to the volume, or the first snapshot, that it made, deleted ones included: a
     * request acts once.
     */
    TableView<UUID, VolumeId> requests();

    /** Extent id to its row: the table mirrors. */
    TableView<ExtentId, ExtentRow> extents();

    /** Mirror id to where it is. */
    TableView<MirrorId, LocationRow> locations();

    /** Server id to its row. */
    TableView<ServerId, ServerRow> servers();

    /** Device id to its row. */
    TableView<DeviceId, DeviceRow> devices();

    /** Device id to what is placed there: a sum over {@link #locations()}. */
    TableView<DeviceId, Usage> usage();

    /** What is placed on each device: an index over {@link #locations()}. */
    TableView<DeviceMirror, VolumeExtent> placed();

    /**
     * The volumes that each server coordinates, to the lease's epoch: an index over {@link
     * #volumes()}.
     */
    TableView<ServerVolume, Long> held();

    /**
     * Extents for which the planner or a coordinator may have something to do, to their volumes: an
     * index over {@link #extents()}. One whose mirrors are all in sync and are to stay is missing
     * here, whatever becomes of their servers. What a volume itself needs counts for its first
     * extent.
     */
    TableView<ExtentId, VolumeId> unsettled();

    /** The clones of each snapshot, to themselves: an index over {@link #volumes()}. */
    TableView<SnapshotHeir, VolumeId> heirs();

    /** Snapshots, those of a volume together. */
    TableView<SnapshotKey, SnapshotRow> snapshots();

    /** Snapshots that are not taken yet, to their volumes: an index over {@link #snapshots()}. */
    TableView<SnapshotId, VolumeId> planned();

    /**
     * The snapshots that ended last, by their slot in a ring buffer. Peers may differ in it, and
     * rows may be missing: by default all are.
     */
    default TableView<Long, EndedSnapshot> ended() {
        return new AbsentTable<>();
    }

    /** Schedule id to its row. */
    TableView<Long, ScheduleRow> schedules();

    /** Job id to its row. */
    default TableView<Long, JobRow> jobs() {
        return new AbsentTable<>();
    }

    /** Runner id to its row. */
    default TableView<Long, RunnerRow> runners() {
        return new AbsentTable<>();
    }

    /** Volume id to its last good backup. */
    default TableView<VolumeId, BackupRow> backups() {
        return new AbsentTable<>();
    }

    /** Number to what has happened, the newest few. */
    TableView<Long, NewsRow> news();

    /** Which rows {@link #news()} has. */
    NewsRange newsRange();

    /** Counts over {@link #names()} and {@link #locations()}. */
    Tally tally();

    /** The cluster's id and counters. */
    ClusterRow cluster();
}
