package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import java.util.UUID;

/**
 * A row of any of the tables from which all others follow: what a copy of them consists of. News
 * are no part of it.
 */
public sealed interface TableRow {

    /** The cluster's id, counters and settings. */
    record Cluster(ClusterRow row) implements TableRow {}

    /** Of the table servers. */
    record Server(ServerRow row) implements TableRow {}

    /** Of the table devices. */
    record Device(DeviceRow row) implements TableRow {}

    /** Of the table volumes. */
    record Volume(VolumeRow row) implements TableRow {}

    /** Of the table mirrors. */
    record Extent(ExtentRow row) implements TableRow {}

    /** Of the table locations. */
    record Mirror(LocationRow row) implements TableRow {}

    /** Of the table snapshots. */
    record Snapshot(SnapshotRow row) implements TableRow {}

    /** Of the table schedules. */
    record Schedule(ScheduleRow row) implements TableRow {}

    /** Of the table jobs. */
    record Job(JobRow row) implements TableRow {}

    /** Of the table runners. */
    record Runner(RunnerRow row) implements TableRow {}

    /** Of the table backups. */
    record Backup(BackupRow row) implements TableRow {}

    /**
     * Of the table requests.
     *
     * @param made what the request made: a volume, or a first snapshot
     */
    record Request(UUID request, VolumeId made) implements TableRow {}
}
