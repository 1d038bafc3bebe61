package io.ashlar.metadata.table;

import io.ashlar.metadata.model.ClusterVersion;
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
import io.ashlar.metadata.model.HoldRow;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Receipt;
import io.ashlar.metadata.model.ReceiptNumber;
import io.ashlar.metadata.model.ReceiptRange;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerVolume;
import io.ashlar.metadata.model.SnapshotHeir;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.StoredOperation;
import io.ashlar.metadata.model.Tally;
import io.ashlar.metadata.model.TokenKey;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumeRow;
import java.util.UUID;

/** A read-only view of the mapping tables at one log index. */
public interface TablesView {

    /** Returns a table of {@link Schema}. A new table needs no accessor of its own. */
    default <K, V> TableView<K, V> table(TableSpec<K, V> spec) {
        return spec.accessor().apply(this);
    }

    /** Maps a volume id to its row. */
    TableView<VolumeId, VolumeRow> volumes();

    /** Maps a volume name to its id: an index over {@link #volumes()}. */
    TableView<String, VolumeId> names();

    /**
     * Maps an idempotency key to the volume, or the first snapshot, that its request created. Rows
     * remain after a deletion, so that a request takes effect only once.
     */
    TableView<UUID, VolumeId> requests();

    /** Maps an extent id to its row. This is the mirrors table. */
    TableView<ExtentId, ExtentRow> extents();

    /** Maps a mirror id to its server and device. */
    TableView<MirrorId, LocationRow> locations();

    /** Maps a server id to its row. */
    TableView<ServerId, ServerRow> servers();

    /** Maps a device id to its row. */
    TableView<DeviceId, DeviceRow> devices();

    /** Maps a device id to the space allocated on it: a sum over {@link #locations()}. */
    TableView<DeviceId, Usage> usage();

    /** The mirrors on each device: an index over {@link #locations()}. */
    TableView<DeviceMirror, VolumeExtent> placed();

    /**
     * The volumes whose lease each server holds, with the epoch: an index over {@link #volumes()}.
     */
    TableView<ServerVolume, Long> held();

    /**
     * The extents that may need work from the leader or a coordinator, with their volumes: an index
     * over {@link #extents()}. An extent whose mirrors are all in sync and not retiring is not
     * listed, even if its servers are down. Work for a whole volume is listed under its first
     * extent.
     */
    TableView<ExtentId, VolumeId> unsettled();

    /** The clones of each snapshot: an index over {@link #volumes()}. */
    TableView<SnapshotHeir, VolumeId> heirs();

    /**
     * What is published to each NVMe host, with the publication's number: an index over {@link
     * #volumes()} and {@link #snapshots()}.
     */
    default TableView<HostSubsystem, Long> published() {
        return new AbsentTable<>();
    }

    /** The snapshots, grouped by volume. */
    TableView<SnapshotKey, SnapshotRow> snapshots();

    /**
     * The snapshots that are not taken yet, with their volumes: an index over {@link #snapshots()}.
     */
    TableView<SnapshotId, VolumeId> planned();

    /**
     * The most recently removed snapshots, by their slot in a ring buffer. It may differ between
     * metadata peers, and rows may be missing. The default implementation is empty.
     */
    default TableView<Long, EndedSnapshot> ended() {
        return new AbsentTable<>();
    }

    /** Maps a schedule id to its row. */
    TableView<Long, ScheduleRow> schedules();

    /** Maps a job id to its row. */
    default TableView<Long, JobRow> jobs() {
        return new AbsentTable<>();
    }

    /** Maps a runner id to its row. */
    default TableView<Long, RunnerRow> runners() {
        return new AbsentTable<>();
    }

    /** Maps a volume id to its last good backup. */
    default TableView<VolumeId, BackupRow> backups() {
        return new AbsentTable<>();
    }

    /** Maps a reserved former name to its volume: an index over {@link #volumes()}. */
    default TableView<String, VolumeId> formerNames() {
        return new AbsentTable<>();
    }

    /** Maps the id of an API token to its row. */
    default TableView<Long, TokenRow> tokens() {
        return new AbsentTable<>();
    }

    /**
     * Maps the prefix of each metered token to the total of the volumes in {@link #names()} under
     * it.
     */
    default TableView<String, Quota> prefixUsage() {
        return new AbsentTable<>();
    }

    /** The requests with an idempotency key that have succeeded. */
    default TableView<TokenKey, Receipt> receipts() {
        return new AbsentTable<>();
    }

    /** The keys of each token's {@link #receipts()}, oldest first. */
    default TableView<ReceiptNumber, UUID> receiptOrder() {
        return new AbsentTable<>();
    }

    /** Maps a token's id to its numbers in {@link #receiptOrder()}. */
    default TableView<Long, ReceiptRange> receiptRanges() {
        return new AbsentTable<>();
    }

    /** The long operations, grouped by token. */
    default TableView<TokenKey, StoredOperation> operations() {
        return new AbsentTable<>();
    }

    /** Maps an operation's id to its token: an index over {@link #operations()}. */
    default TableView<UUID, Long> operationOwners() {
        return new AbsentTable<>();
    }

    /** See {@link Schema#REWRITES}. */
    default TableView<VolumeId, RewriteRow> rewrites() {
        return table(Schema.REWRITES);
    }

    /** See {@link Schema#HOLDS}. */
    default TableView<UUID, HoldRow> holds() {
        return table(Schema.HOLDS);
    }

    /** See {@link Schema#REWRITE_CHANGES}. */
    default TableView<VolumeId, Long> rewriteChanges() {
        return table(Schema.REWRITE_CHANGES);
    }

    /** The most recent cluster events, by number. */
    TableView<Long, NewsRow> news();

    /** The range of event numbers in {@link #news()}. */
    NewsRange newsRange();

    /** The counters derived from {@link #names()} and {@link #locations()}. */
    Tally tally();

    /** Returns the version whose events the leader may write. */
    default ClusterVersion version() {
        return ClusterVersion.ofLevel(tally().level());
    }

    /** The cluster's id and counters. */
    ClusterRow cluster();
}
