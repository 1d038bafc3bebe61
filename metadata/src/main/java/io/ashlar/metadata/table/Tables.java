package io.ashlar.metadata.table;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Tally;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumeRow;
import java.util.UUID;

/** The mapping tables in writable form, as the code that applies an event sees them. */
public interface Tables extends TablesView {

    @Override
    <K, V> Table<K, V> table(TableSpec<K, V> spec);

    @Override
    default Table<VolumeId, VolumeRow> volumes() {
        return table(Schema.VOLUMES);
    }

    @Override
    default Table<String, VolumeId> names() {
        return table(Schema.NAMES);
    }

    @Override
    default Table<UUID, VolumeId> requests() {
        return table(Schema.REQUESTS);
    }

    @Override
    default Table<ExtentId, ExtentRow> extents() {
        return table(Schema.EXTENTS);
    }

    @Override
    default Table<MirrorId, LocationRow> locations() {
        return table(Schema.LOCATIONS);
    }

    @Override
    default Table<ServerId, ServerRow> servers() {
        return table(Schema.SERVERS);
    }

    @Override
    default Table<DeviceId, DeviceRow> devices() {
        return table(Schema.DEVICES);
    }

    @Override
    default Table<DeviceId, Usage> usage() {
        return table(Schema.USAGE);
    }

    @Override
    default Table<DeviceMirror, VolumeExtent> placed() {
        return table(Schema.PLACED);
    }

    @Override
    default Table<ExtentId, VolumeId> unsettled() {
        return table(Schema.UNSETTLED);
    }

    @Override
    default Table<SnapshotKey, SnapshotRow> snapshots() {
        return table(Schema.SNAPSHOTS);
    }

    @Override
    default Table<Long, ScheduleRow> schedules() {
        return table(Schema.SCHEDULES);
    }

    @Override
    default Table<Long, JobRow> jobs() {
        return table(Schema.JOBS);
    }

    @Override
    default Table<Long, RunnerRow> runners() {
        return table(Schema.RUNNERS);
    }

    @Override
    default Table<VolumeId, BackupRow> backups() {
        return table(Schema.BACKUPS);
    }

    @Override
    default Table<Long, TokenRow> tokens() {
        return table(Schema.TOKENS);
    }

    @Override
    default Table<VolumeId, RewriteRow> rewrites() {
        return table(Schema.REWRITES);
    }

    @Override
    default Table<Long, NewsRow> news() {
        return table(Schema.NEWS);
    }

    /** Replaces the range of stored cluster events. */
    void putNewsRange(NewsRange range);

    /** Replaces the counters. */
    void putTally(Tally tally);

    /** Replaces the cluster's row. */
    void putCluster(ClusterRow row);
}
