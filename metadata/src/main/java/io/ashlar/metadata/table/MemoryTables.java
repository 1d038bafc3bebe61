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
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;

/** The tables as sorted maps in memory, for the simulator and tests. Not thread-safe. */
public final class MemoryTables implements Tables {

    // Compares unsigned, as the store's byte order does. UUID's own order is signed.
    private static final Comparator<UUID> UUIDS =
            (a, b) -> {
                int high =
                        Long.compareUnsigned(
                                a.getMostSignificantBits(), b.getMostSignificantBits());
                return high != 0
                        ? high
                        : Long.compareUnsigned(
                                a.getLeastSignificantBits(), b.getLeastSignificantBits());
            };
    private static final Comparator<DeviceId> DEVICES =
            Comparator.comparing(DeviceId::value, UUIDS);
    private static final Comparator<DeviceMirror> MIRRORS =
            Comparator.comparing(DeviceMirror::device, DEVICES).thenComparing(DeviceMirror::mirror);

    private final Table<VolumeId, VolumeRow> volumes = new Sorted<>(new TreeMap<>());
    private final Table<String, VolumeId> names = new Sorted<>(new TreeMap<>());
    private final Table<UUID, VolumeId> requests = new Sorted<>(new TreeMap<>(UUIDS));
    private final Table<ExtentId, ExtentRow> extents = new Sorted<>(new TreeMap<>());
    private final Table<MirrorId, LocationRow> locations = new Sorted<>(new TreeMap<>());
    private final Table<ServerId, ServerRow> servers = new Sorted<>(new TreeMap<>());
    private final Table<DeviceId, DeviceRow> devices = new Sorted<>(new TreeMap<>(DEVICES));
    private final Table<DeviceId, Usage> usage = new Sorted<>(new TreeMap<>(DEVICES));
    private final Table<DeviceMirror, VolumeExtent> placed = new Sorted<>(new TreeMap<>(MIRRORS));
    private final Table<ServerVolume, Long> held = new Sorted<>(new TreeMap<>());
    private final Table<HostSubsystem, Long> published = new Sorted<>(new TreeMap<>());
    private final Table<ExtentId, VolumeId> unsettled = new Sorted<>(new TreeMap<>());
    private final Table<SnapshotHeir, VolumeId> heirs = new Sorted<>(new TreeMap<>());
    private final Table<SnapshotKey, SnapshotRow> snapshots = new Sorted<>(new TreeMap<>());
    private final Table<SnapshotId, VolumeId> planned = new Sorted<>(new TreeMap<>());
    private final Table<Long, EndedSnapshot> ended = new Sorted<>(new TreeMap<>());
    private final Table<Long, ScheduleRow> schedules = new Sorted<>(new TreeMap<>());
    private final Table<Long, JobRow> jobs = new Sorted<>(new TreeMap<>());
    private final Table<Long, RunnerRow> runners = new Sorted<>(new TreeMap<>());
    private final Table<VolumeId, BackupRow> backups = new Sorted<>(new TreeMap<>());
    private final Table<String, VolumeId> formerNames = new Sorted<>(new TreeMap<>());
    private final Table<Long, TokenRow> tokens = new Sorted<>(new TreeMap<>());
    private final Table<String, Quota> prefixUsage = new Sorted<>(new TreeMap<>());
    private final Table<TokenKey, Receipt> receipts = new Sorted<>(new TreeMap<>());
    private final Table<ReceiptNumber, UUID> receiptOrder = new Sorted<>(new TreeMap<>());
    private final Table<Long, ReceiptRange> receiptRanges = new Sorted<>(new TreeMap<>());
    private final Table<TokenKey, StoredOperation> operations = new Sorted<>(new TreeMap<>());
    private final Table<UUID, Long> operationOwners = new Sorted<>(new TreeMap<>(UUIDS));
    private final Table<VolumeId, RewriteRow> rewrites = new Sorted<>(new TreeMap<>());
    private final Table<UUID, HoldRow> holds = new Sorted<>(new TreeMap<>(UUIDS));
    private final Table<VolumeId, Long> rewriteChanges = new Sorted<>(new TreeMap<>());
    private final Table<Long, NewsRow> news = new Sorted<>(new TreeMap<>());
    private NewsRange newsRange = NewsRange.EMPTY;
    private Tally tally = Tally.NOTHING;
    private ClusterRow cluster = ClusterRow.UNFORMED;

    /** Creates the empty tables of a cluster that is not formed yet. */
    public MemoryTables() {}

    @Override
    public Table<VolumeId, VolumeRow> volumes() {
        return volumes;
    }

    @Override
    public Table<String, VolumeId> names() {
        return names;
    }

    @Override
    public Table<UUID, VolumeId> requests() {
        return requests;
    }

    @Override
    public Table<ExtentId, ExtentRow> extents() {
        return extents;
    }

    @Override
    public Table<MirrorId, LocationRow> locations() {
        return locations;
    }

    @Override
    public Table<ServerId, ServerRow> servers() {
        return servers;
    }

    @Override
    public Table<DeviceId, DeviceRow> devices() {
        return devices;
    }

    @Override
    public Table<DeviceId, Usage> usage() {
        return usage;
    }

    @Override
    public Table<DeviceMirror, VolumeExtent> placed() {
        return placed;
    }

    @Override
    public Table<ServerVolume, Long> held() {
        return held;
    }

    @Override
    public Table<HostSubsystem, Long> published() {
        return published;
    }

    @Override
    public Table<ExtentId, VolumeId> unsettled() {
        return unsettled;
    }

    @Override
    public Table<SnapshotHeir, VolumeId> heirs() {
        return heirs;
    }

    @Override
    public Table<SnapshotKey, SnapshotRow> snapshots() {
        return snapshots;
    }

    @Override
    public Table<SnapshotId, VolumeId> planned() {
        return planned;
    }

    @Override
    public Table<Long, EndedSnapshot> ended() {
        return ended;
    }

    @Override
    public Table<Long, ScheduleRow> schedules() {
        return schedules;
    }

    @Override
    public Table<Long, JobRow> jobs() {
        return jobs;
    }

    @Override
    public Table<Long, RunnerRow> runners() {
        return runners;
    }

    @Override
    public Table<VolumeId, BackupRow> backups() {
        return backups;
    }

    @Override
    public Table<String, VolumeId> formerNames() {
        return formerNames;
    }

    @Override
    public Table<Long, TokenRow> tokens() {
        return tokens;
    }

    @Override
    public Table<String, Quota> prefixUsage() {
        return prefixUsage;
    }

    @Override
    public Table<TokenKey, Receipt> receipts() {
        return receipts;
    }

    @Override
    public Table<ReceiptNumber, UUID> receiptOrder() {
        return receiptOrder;
    }

    @Override
    public Table<Long, ReceiptRange> receiptRanges() {
        return receiptRanges;
    }

    @Override
    public Table<TokenKey, StoredOperation> operations() {
        return operations;
    }

    @Override
    public Table<UUID, Long> operationOwners() {
        return operationOwners;
    }

    @Override
    public Table<VolumeId, RewriteRow> rewrites() {
        return rewrites;
    }

    @Override
    public Table<UUID, HoldRow> holds() {
        return holds;
    }

    @Override
    public Table<VolumeId, Long> rewriteChanges() {
        return rewriteChanges;
    }

    @Override
    public Table<Long, NewsRow> news() {
        return news;
    }

    @Override
    public NewsRange newsRange() {
        return newsRange;
    }

    @Override
    public void putNewsRange(NewsRange range) {
        newsRange = range;
    }

    @Override
    public Tally tally() {
        return tally;
    }

    @Override
    public void putTally(Tally counted) {
        tally = counted;
    }

    @Override
    public ClusterRow cluster() {
        return cluster;
    }

    @Override
    public void putCluster(ClusterRow row) {
        cluster = row;
    }

    private record Sorted<K, V>(NavigableMap<K, V> map) implements Table<K, V> {

        @Override
        public Optional<V> get(K key) {
            return Optional.ofNullable(map.get(key));
        }

        @Override
        public void scan(BiConsumer<? super K, ? super V> visitor) {
            map.forEach(visitor);
        }

        @Override
        public void scan(K first, K last, BiConsumer<? super K, ? super V> visitor) {
            map.subMap(first, true, last, true).forEach(visitor);
        }

        @Override
        public List<Map.Entry<K, V>> page(K first, K last, int most) {
            return map.subMap(first, true, last, true).entrySet().stream()
                    .limit(most)
                    .map(row -> Map.entry(row.getKey(), row.getValue()))
                    .toList();
        }

        @Override
        public void put(K key, V row) {
            map.put(key, row);
        }

        @Override
        public void remove(K key) {
            map.remove(key);
        }
    }
}
