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

/** The mapping tables in writable form, as the code that applies an event sees them. */
public interface Tables extends TablesView {

    @Override
    default <K, V> Table<K, V> table(TableSpec<K, V> spec) {
        return (Table<K, V>) spec.accessor().apply(this);
    }

    @Override
    Table<VolumeId, VolumeRow> volumes();

    @Override
    Table<String, VolumeId> names();

    @Override
    Table<UUID, VolumeId> requests();

    @Override
    Table<ExtentId, ExtentRow> extents();

    @Override
    Table<MirrorId, LocationRow> locations();

    @Override
    Table<ServerId, ServerRow> servers();

    @Override
    Table<DeviceId, DeviceRow> devices();

    @Override
    Table<DeviceId, Usage> usage();

    @Override
    Table<DeviceMirror, VolumeExtent> placed();

    @Override
    Table<ServerVolume, Long> held();

    @Override
    Table<ExtentId, VolumeId> unsettled();

    @Override
    Table<SnapshotHeir, VolumeId> heirs();

    @Override
    default Table<HostSubsystem, Long> published() {
        return new AbsentTable<>();
    }

    @Override
    Table<SnapshotKey, SnapshotRow> snapshots();

    @Override
    Table<SnapshotId, VolumeId> planned();

    /** The default implementation discards all writes. */
    @Override
    default Table<Long, EndedSnapshot> ended() {
        return new MemoryTables().ended();
    }

    @Override
    Table<Long, ScheduleRow> schedules();

    @Override
    default Table<Long, JobRow> jobs() {
        return new AbsentTable<>();
    }

    @Override
    default Table<Long, RunnerRow> runners() {
        return new AbsentTable<>();
    }

    @Override
    default Table<VolumeId, BackupRow> backups() {
        return new AbsentTable<>();
    }

    @Override
    default Table<String, VolumeId> formerNames() {
        return new AbsentTable<>();
    }

    @Override
    default Table<Long, TokenRow> tokens() {
        return new AbsentTable<>();
    }

    @Override
    default Table<String, Quota> prefixUsage() {
        return new AbsentTable<>();
    }

    @Override
    default Table<TokenKey, Receipt> receipts() {
        return new AbsentTable<>();
    }

    @Override
    default Table<ReceiptNumber, UUID> receiptOrder() {
        return new AbsentTable<>();
    }

    @Override
    default Table<Long, ReceiptRange> receiptRanges() {
        return new AbsentTable<>();
    }

    @Override
    default Table<TokenKey, StoredOperation> operations() {
        return new AbsentTable<>();
    }

    @Override
    default Table<UUID, Long> operationOwners() {
        return new AbsentTable<>();
    }

    @Override
    default Table<VolumeId, RewriteRow> rewrites() {
        return table(Schema.REWRITES);
    }

    @Override
    default Table<UUID, HoldRow> holds() {
        return table(Schema.HOLDS);
    }

    @Override
    default Table<VolumeId, Long> rewriteChanges() {
        return table(Schema.REWRITE_CHANGES);
    }

    @Override
    Table<Long, NewsRow> news();

    /** Replaces the range of stored cluster events. */
    void putNewsRange(NewsRange range);

    /** Replaces the counters. */
    void putTally(Tally tally);

    /** Replaces the cluster's row. */
    void putCluster(ClusterRow row);
}
