package io.ashlar.metadata.catalog;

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
import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;

/** Wraps the tables so that every write also updates the indexes. */
record IndexedTables(Tables rows, Indexes indexes) implements Tables {

    IndexedTables(Tables rows) {
        this(rows, new Indexes(rows));
    }

    private interface Watcher<V> {

        /** Called after a write. An empty value means that the row does not exist. */
        void changed(Optional<V> before, Optional<V> after);
    }

    private record Watched<K, V>(Table<K, V> table, Watcher<V> watcher) implements Table<K, V> {

        @Override
        public Optional<V> get(K key) {
            return table.get(key);
        }

        @Override
        public void scan(BiConsumer<? super K, ? super V> visitor) {
            table.scan(visitor);
        }

        @Override
        public void scan(K first, K last, BiConsumer<? super K, ? super V> visitor) {
            table.scan(first, last, visitor);
        }

        @Override
        public List<Map.Entry<K, V>> page(K first, K last, int most) {
            return table.page(first, last, most);
        }

        @Override
        public void put(K key, V row) {
            Optional<V> before = table.get(key);
            table.put(key, row);
            watcher.changed(before, Optional.of(row));
        }

        @Override
        public void remove(K key) {
            Optional<V> before = table.get(key);
            table.remove(key);
            watcher.changed(before, Optional.empty());
        }
    }

    @Override
    public Table<VolumeId, VolumeRow> volumes() {
        return new Watched<>(rows.volumes(), indexes::volume);
    }

    @Override
    public Table<String, VolumeId> names() {
        return rows.names();
    }

    @Override
    public Table<UUID, VolumeId> requests() {
        return rows.requests();
    }

    @Override
    public Table<ExtentId, ExtentRow> extents() {
        return new Watched<>(rows.extents(), indexes::extent);
    }

    @Override
    public Table<MirrorId, LocationRow> locations() {
        return new Watched<>(rows.locations(), indexes::location);
    }

    @Override
    public Table<ServerId, ServerRow> servers() {
        return rows.servers();
    }

    @Override
    public Table<DeviceId, DeviceRow> devices() {
        return rows.devices();
    }

    @Override
    public Table<DeviceId, Usage> usage() {
        return rows.usage();
    }

    @Override
    public Table<DeviceMirror, VolumeExtent> placed() {
        return rows.placed();
    }

    @Override
    public Table<ServerVolume, Long> held() {
        return rows.held();
    }

    @Override
    public Table<HostSubsystem, Long> published() {
        return rows.published();
    }

    @Override
    public Table<ExtentId, VolumeId> unsettled() {
        return rows.unsettled();
    }

    @Override
    public Table<SnapshotHeir, VolumeId> heirs() {
        return rows.heirs();
    }

    @Override
    public Table<SnapshotKey, SnapshotRow> snapshots() {
        return new Watched<>(rows.snapshots(), indexes::snapshot);
    }

    @Override
    public Table<SnapshotId, VolumeId> planned() {
        return rows.planned();
    }

    @Override
    public Table<Long, EndedSnapshot> ended() {
        return rows.ended();
    }

    @Override
    public Table<Long, ScheduleRow> schedules() {
        return rows.schedules();
    }

    @Override
    public Table<Long, JobRow> jobs() {
        return rows.jobs();
    }

    @Override
    public Table<Long, RunnerRow> runners() {
        return rows.runners();
    }

    @Override
    public Table<VolumeId, BackupRow> backups() {
        return rows.backups();
    }

    @Override
    public Table<String, VolumeId> formerNames() {
        return rows.formerNames();
    }

    @Override
    public Table<Long, TokenRow> tokens() {
        return rows.tokens();
    }

    @Override
    public Table<String, Quota> prefixUsage() {
        return rows.prefixUsage();
    }

    @Override
    public Table<TokenKey, Receipt> receipts() {
        return rows.receipts();
    }

    @Override
    public Table<ReceiptNumber, UUID> receiptOrder() {
        return rows.receiptOrder();
    }

    @Override
    public Table<Long, ReceiptRange> receiptRanges() {
        return rows.receiptRanges();
    }

    @Override
    public Table<TokenKey, StoredOperation> operations() {
        return rows.operations();
    }

    @Override
    public Table<UUID, Long> operationOwners() {
        return rows.operationOwners();
    }

    @Override
    public Table<VolumeId, RewriteRow> rewrites() {
        return rows.rewrites();
    }

    @Override
    public Table<UUID, HoldRow> holds() {
        return rows.holds();
    }

    @Override
    public Table<VolumeId, Long> rewriteChanges() {
        return rows.rewriteChanges();
    }

    @Override
    public Table<Long, NewsRow> news() {
        return rows.news();
    }

    @Override
    public NewsRange newsRange() {
        return rows.newsRange();
    }

    @Override
    public void putNewsRange(NewsRange range) {
        rows.putNewsRange(range);
    }

    @Override
    public Tally tally() {
        return rows.tally();
    }

    @Override
    public void putTally(Tally tally) {
        rows.putTally(tally);
    }

    @Override
    public ClusterRow cluster() {
        return rows.cluster();
    }

    @Override
    public void putCluster(ClusterRow row) {
        rows.putCluster(row);
    }
}
