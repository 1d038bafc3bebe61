package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import java.util.UUID;

/**
 * A row of any primary table, that is, a table that is not derived from others. An export of the
 * tables consists of these rows. It omits the indexes, which are rebuilt from the rows, and the
 * cluster events.
 */
public sealed interface TableRow {

    /** The cluster's id, counters and settings. */
    record Cluster(ClusterRow row) implements TableRow {}

    /** A row of the servers table. */
    record Server(ServerRow row) implements TableRow {}

    /** A row of the devices table. */
    record Device(DeviceRow row) implements TableRow {}

    /** A row of the volumes table. */
    record Volume(VolumeRow row) implements TableRow {}

    /** A row of the mirrors table. */
    record Extent(ExtentRow row) implements TableRow {}

    /** A row of the locations table. */
    record Mirror(LocationRow row) implements TableRow {}

    /** A row of the snapshots table. */
    record Snapshot(SnapshotRow row) implements TableRow {}

    /** A row of the schedules table. */
    record Schedule(ScheduleRow row) implements TableRow {}

    /** A row of the jobs table. */
    record Job(JobRow row) implements TableRow {}

    /** A row of the runners table. */
    record Runner(RunnerRow row) implements TableRow {}

    /** A row of the backups table. */
    record Backup(BackupRow row) implements TableRow {}

    /**
     * A row of the requests table.
     *
     * @param made the id of the volume, or of the first snapshot, that the request created
     */
    record Request(UUID request, VolumeId made) implements TableRow {}
}
