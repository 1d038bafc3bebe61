package io.ashlar.metadata.table;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.ClusterVersion;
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

/** A read-only view of the mapping tables at one log index. */
public interface TablesView {

    /** Returns a table of {@link Schema}. A new table needs no accessor of its own. */
    <K, V> TableView<K, V> table(TableSpec<K, V> spec);

    /** Maps a volume id to its row. */
    default TableView<VolumeId, VolumeRow> volumes() {
        return table(Schema.VOLUMES);
    }

    /** Maps a volume name to its id: an index over {@link #volumes()}. */
    default TableView<String, VolumeId> names() {
        return table(Schema.NAMES);
    }

    /**
     * Maps an idempotency key to the volume, or the first snapshot, that its request created. Rows
     * remain after a deletion, so that a request takes effect only once.
     */
    default TableView<UUID, VolumeId> requests() {
        return table(Schema.REQUESTS);
    }

    /** Maps an extent id to its row. This is the mirrors table. */
    default TableView<ExtentId, ExtentRow> extents() {
        return table(Schema.EXTENTS);
    }

    /** Maps a mirror id to its server and device. */
    default TableView<MirrorId, LocationRow> locations() {
        return table(Schema.LOCATIONS);
    }

    /** Maps a server id to its row. */
    default TableView<ServerId, ServerRow> servers() {
        return table(Schema.SERVERS);
    }

    /** Maps a device id to its row. */
    default TableView<DeviceId, DeviceRow> devices() {
        return table(Schema.DEVICES);
    }

    /** Maps a device id to the space allocated on it: a sum over {@link #locations()}. */
    default TableView<DeviceId, Usage> usage() {
        return table(Schema.USAGE);
    }

    /** The mirrors on each device: an index over {@link #locations()}. */
    default TableView<DeviceMirror, VolumeExtent> placed() {
        return table(Schema.PLACED);
    }

    /**
     * The extents that may need work from the leader or a coordinator, with their volumes: an index
     * over {@link #extents()}. An extent whose mirrors are all in sync and not retiring is not
     * listed, even if its servers are down. Work for a whole volume is listed under its first
     * extent.
     */
    default TableView<ExtentId, VolumeId> unsettled() {
        return table(Schema.UNSETTLED);
    }

    /** The snapshots, grouped by volume. */
    default TableView<SnapshotKey, SnapshotRow> snapshots() {
        return table(Schema.SNAPSHOTS);
    }

    /** Maps a schedule id to its row. */
    default TableView<Long, ScheduleRow> schedules() {
        return table(Schema.SCHEDULES);
    }

    /** Maps a job id to its row. */
    default TableView<Long, JobRow> jobs() {
        return table(Schema.JOBS);
    }

    /** Maps a runner id to its row. */
    default TableView<Long, RunnerRow> runners() {
        return table(Schema.RUNNERS);
    }

    /** Maps a volume id to its last good backup. */
    default TableView<VolumeId, BackupRow> backups() {
        return table(Schema.BACKUPS);
    }

    /** Maps the id of an API token to its row. */
    default TableView<Long, TokenRow> tokens() {
        return table(Schema.TOKENS);
    }

    /** See {@link Schema#REWRITES}. */
    default TableView<VolumeId, RewriteRow> rewrites() {
        return table(Schema.REWRITES);
    }

    /** The most recent cluster events, by number. */
    default TableView<Long, NewsRow> news() {
        return table(Schema.NEWS);
    }

    /** The range of event numbers in {@link #news()}. */
    default NewsRange newsRange() {
        return table(Schema.NEWS_RANGE).get(Only.ROW).orElse(NewsRange.EMPTY);
    }

    /** The counters derived from {@link #names()} and {@link #locations()}. */
    default Tally tally() {
        return table(Schema.TALLY).get(Only.ROW).orElse(Tally.NOTHING);
    }

    /** Returns the version whose events the leader may write. */
    default ClusterVersion version() {
        return ClusterVersion.ofLevel(tally().level());
    }

    /** The cluster's id and counters. */
    default ClusterRow cluster() {
        return table(Schema.CLUSTER).get(Only.ROW).orElse(ClusterRow.UNFORMED);
    }
}
