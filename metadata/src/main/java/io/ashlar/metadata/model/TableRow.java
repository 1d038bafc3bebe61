package io.ashlar.metadata.model;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicationRow;
import java.util.UUID;

/**
 * One row in an export of the mapping tables. It can belong to any table that is not derived from
 * other tables. An export omits the indexes, because they are rebuilt from these rows. It also
 * omits the cluster's event history.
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

    /** A row of the drills table. */
    record Drill(DrillRow row) implements TableRow {}

    /** A row of the table of registered backup stores. */
    record Store(StoreRow row) implements TableRow {}

    /** A row of the table of the stores' verifications. */
    record Verification(VerificationRow row) implements TableRow {}

    /** A row of the table of receivers of notifications. */
    record Receiver(ReceiverRow row) implements TableRow {}

    /** The external source of a volume. */
    record Source(SourceRow row) implements TableRow {}

    /** A row of the table of calendars. */
    record Calendar(long schedule, ScheduleCalendar calendar) implements TableRow {}

    /** A row of the rewrites table. */
    record Rewrite(RewriteRow row) implements TableRow {}

    /** A row of the selectors table. */
    record Selector(SelectorRow row) implements TableRow {}

    /** A row of the table of the volumes that match a selector. */
    record Selected(SelectedVolume row) implements TableRow {}

    /**
     * A row of the requests table.
     *
     * @param made the id of the volume, or of the first snapshot, that the request created
     */
    record Request(UUID request, VolumeId made) implements TableRow {}

    /** A row of the table of protected jobs. */
    record ProtectedJob(long job) implements TableRow {}

    /** A row of the table of snapshots' labels. */
    record LabelledSnapshot(SnapshotLabels row) implements TableRow {}

    /** A row of the table of NVMe hosts' keys. */
    record HostKey(HostKeyRow row) implements TableRow {}

    /** A row of the table of adopted identities. */
    record Identity(IdentityRow row) implements TableRow {}

    /** A row of the table of remotes. */
    record Remote(RemoteRow row) implements TableRow {}

    /** A row of the table of replication groups. */
    record Replication(ReplicationRow row) implements TableRow {}

    /** A row of the table of deleted volumes. */
    record Deleted(DeletedVolume row) implements TableRow {}

    /** A row of the table of volumes' settings. */
    record Settings(SettingsRow row) implements TableRow {}

    /** The cluster's settings for deletion. */
    record Deletion(DeletionSettings row) implements TableRow {}

    /** The encryption setting and the cluster's sealed master keys. */
    record Encryption(EncryptionRow row) implements TableRow {}
}
