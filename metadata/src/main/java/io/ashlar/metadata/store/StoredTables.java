package io.ashlar.metadata.store;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.codec.NewsCodec;
import io.ashlar.metadata.codec.RowCodec;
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
import io.ashlar.metadata.proto.Rows;
import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.Tables;
import java.util.UUID;
import java.util.function.Function;

/** Presents the key-value storage as the complete set of mapping tables. */
record StoredTables(
        Bytes bytes,
        Table<ServerId, ServerRow> servers,
        Table<DeviceId, DeviceRow> devices,
        Table<VolumeId, VolumeRow> volumes,
        Table<ExtentId, ExtentRow> extents,
        Table<MirrorId, LocationRow> locations,
        Table<Long, TokenRow> tokens,
        Table<String, Quota> prefixUsage)
        implements Tables {

    private static final byte[] CLUSTER = Keys.text("cluster");
    private static final Function<byte[], ClusterRow> CLUSTER_ROW =
            Column.parser("cluster", Rows.ClusterRow.parser(), RowCodec::decode);

    private static final byte[] NEWS = Keys.text("news");
    private static final Function<byte[], NewsRange> NEWS_RANGE =
            Column.parser("news", Rows.NewsRange.parser(), NewsCodec::decode);

    private static final byte[] TALLY = Keys.text("tally");

    /** Caches the rows that one log entry reads repeatedly. */
    StoredTables(Bytes bytes) {
        this(bytes, recent(Column.SERVERS, bytes), recent(Column.DEVICES, bytes));
    }

    /** Uses the given tables for servers and devices, whose caches outlive this object. */
    StoredTables(
            Bytes bytes, Table<ServerId, ServerRow> servers, Table<DeviceId, DeviceRow> devices) {
        this(
                bytes,
                servers,
                devices,
                recent(Column.VOLUMES, bytes),
                recent(Column.EXTENTS, bytes),
                recent(Column.LOCATIONS, bytes),
                recent(ApiColumns.TOKENS, bytes),
                recent(ApiColumns.PREFIX_USAGE, bytes));
    }

    private static <K, V> Table<K, V> recent(Column<K, V> column, Bytes bytes) {
        return new RecentRows<>(new StoredTable<>(column, bytes));
    }

    @Override
    public Table<String, VolumeId> names() {
        return new StoredTable<>(Column.NAMES, bytes);
    }

    @Override
    public Table<UUID, VolumeId> requests() {
        return new StoredTable<>(Column.REQUESTS, bytes);
    }

    @Override
    public Table<DeviceId, Usage> usage() {
        return new StoredTable<>(Column.USAGE, bytes);
    }

    @Override
    public Table<DeviceMirror, VolumeExtent> placed() {
        return new StoredTable<>(Column.PLACED, bytes);
    }

    @Override
    public Table<ServerVolume, Long> held() {
        return new StoredTable<>(Column.HELD, bytes);
    }

    @Override
    public Table<HostSubsystem, Long> published() {
        return new StoredTable<>(Column.PUBLISHED, bytes);
    }

    @Override
    public Table<ExtentId, VolumeId> unsettled() {
        return new StoredTable<>(Column.UNSETTLED, bytes);
    }

    @Override
    public Table<SnapshotHeir, VolumeId> heirs() {
        return new StoredTable<>(Column.HEIRS, bytes);
    }

    @Override
    public Table<SnapshotKey, SnapshotRow> snapshots() {
        return new StoredTable<>(Column.SNAPSHOTS, bytes);
    }

    @Override
    public Table<SnapshotId, VolumeId> planned() {
        return new StoredTable<>(Column.PLANNED, bytes);
    }

    @Override
    public Table<Long, EndedSnapshot> ended() {
        return new StoredTable<>(Column.ENDED, bytes);
    }

    @Override
    public Table<Long, ScheduleRow> schedules() {
        return new StoredTable<>(Column.SCHEDULES, bytes);
    }

    @Override
    public Table<Long, JobRow> jobs() {
        return new StoredTable<>(Column.JOBS, bytes);
    }

    @Override
    public Table<Long, RunnerRow> runners() {
        return new StoredTable<>(Column.RUNNERS, bytes);
    }

    @Override
    public Table<VolumeId, BackupRow> backups() {
        return new StoredTable<>(Column.BACKUPS, bytes);
    }

    @Override
    public Table<String, VolumeId> formerNames() {
        return new StoredTable<>(ApiColumns.FORMER_NAMES, bytes);
    }

    @Override
    public Table<TokenKey, Receipt> receipts() {
        return new StoredTable<>(ApiColumns.RECEIPTS, bytes);
    }

    @Override
    public Table<ReceiptNumber, UUID> receiptOrder() {
        return new StoredTable<>(ApiColumns.RECEIPT_ORDER, bytes);
    }

    @Override
    public Table<Long, ReceiptRange> receiptRanges() {
        return new StoredTable<>(ApiColumns.RECEIPT_RANGES, bytes);
    }

    @Override
    public Table<TokenKey, StoredOperation> operations() {
        return new StoredTable<>(ApiColumns.OPERATIONS, bytes);
    }

    @Override
    public Table<UUID, Long> operationOwners() {
        return new StoredTable<>(ApiColumns.OPERATION_OWNERS, bytes);
    }

    @Override
    public Table<VolumeId, RewriteRow> rewrites() {
        return new StoredTable<>(RewriteColumns.REWRITES, bytes);
    }

    @Override
    public Table<UUID, HoldRow> holds() {
        return new StoredTable<>(RewriteColumns.HOLDS, bytes);
    }

    @Override
    public Table<VolumeId, Long> rewriteChanges() {
        return new StoredTable<>(RewriteColumns.REWRITE_CHANGES, bytes);
    }

    @Override
    public Table<Long, NewsRow> news() {
        return new StoredTable<>(Column.NEWS, bytes);
    }

    @Override
    public NewsRange newsRange() {
        return bytes.get(Database.DEFAULT, NEWS).map(NEWS_RANGE).orElse(NewsRange.EMPTY);
    }

    @Override
    public void putNewsRange(NewsRange range) {
        bytes.put(Database.DEFAULT, NEWS, NewsCodec.encode(range).toByteArray());
    }

    @Override
    public Tally tally() {
        return bytes.get(Database.DEFAULT, TALLY)
                .map(row ->
                        new Tally((int) Keys.number(row), Keys.second(row), (int) Keys.last(row)))
                .orElse(Tally.NOTHING);
    }

    @Override
    public void putTally(Tally tally) {
        bytes.put(
                Database.DEFAULT,
                TALLY,
                Keys.join(
                        Keys.pair(tally.volumes(), tally.mirrorsGone()),
                        Keys.number(tally.level())));
    }

    @Override
    public ClusterRow cluster() {
        return bytes.get(Database.DEFAULT, CLUSTER).map(CLUSTER_ROW).orElse(ClusterRow.UNFORMED);
    }

    @Override
    public void putCluster(ClusterRow row) {
        bytes.put(Database.DEFAULT, CLUSTER, RowCodec.encode(row).toByteArray());
    }
}
