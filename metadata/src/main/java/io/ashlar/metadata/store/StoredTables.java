package io.ashlar.metadata.store;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.codec.RowMessages;
import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Tally;
import io.ashlar.metadata.table.DeclaredTables;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.StorageFormat;
import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.TableSpec;
import java.util.Set;

/** Presents the key-value storage as the complete set of mapping tables. */
final class StoredTables extends DeclaredTables {

    private static final byte[] CLUSTER = Keys.text("cluster");
    private static final byte[] NEWS = Keys.text("news");
    private static final byte[] TALLY = Keys.text("tally");

    /** The tables, besides the extents, whose rows one log entry or query reads repeatedly. */
    private static final Set<String> CACHED =
            Set.of(
                    Schema.SERVERS.name(),
                    Schema.DEVICES.name(),
                    Schema.VOLUMES.name(),
                    Schema.LOCATIONS.name(),
                    Schema.TOKENS.name(),
                    Schema.PREFIX_USAGE.name());

    /** The caches that all reads and writes of one store share. */
    record Caches(
            DecodedRows<ExtentId, ExtentRow> extents,
            DecodedRows<SnapshotKey, SnapshotRow> snapshots) {
        Caches() {
            this(new DecodedRows<>(), new DecodedRows<>());
        }
    }

    private final Bytes bytes;

    StoredTables(Bytes bytes, Caches caches) {
        this.bytes = bytes;
        use(
                Schema.EXTENTS,
                new RecentRows<>(new StoredTable<>(Schema.EXTENTS, bytes, caches.extents())));
        use(Schema.SNAPSHOTS, new StoredTable<>(Schema.SNAPSHOTS, bytes, caches.snapshots()));
    }

    /** Uses the given tables for servers and devices, whose caches outlive this object. */
    StoredTables(
            Bytes bytes,
            Caches caches,
            Table<ServerId, ServerRow> servers,
            Table<DeviceId, DeviceRow> devices) {
        this(bytes, caches);
        use(Schema.SERVERS, servers);
        use(Schema.DEVICES, devices);
    }

    @Override
    protected <K, V> Table<K, V> open(TableSpec<K, V> spec) {
        Table<K, V> stored = new StoredTable<>(spec, bytes);
        return CACHED.contains(spec.name()) ? new RecentRows<>(stored) : stored;
    }

    @Override
    public NewsRange newsRange() {
        return bytes.get(Database.DEFAULT, NEWS)
                .map(row -> RowMessages.fromBytes("news", NewsRange.class, row))
                .orElse(NewsRange.EMPTY);
    }

    @Override
    public void putNewsRange(NewsRange range) {
        bytes.put(Database.DEFAULT, NEWS, RowMessages.toBytes(NewsRange.class, range));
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
        // The previous release must not continue from the tables of a finalized upgrade.
        if (tally.level() >= ClusterVersion.V0_4_0.level()) {
            Store.raiseFormat(bytes, StorageFormat.SAFE_DEFAULTS.number());
        }
        bytes.put(
                Database.DEFAULT,
                TALLY,
                Keys.join(
                        Keys.pair(tally.volumes(), tally.mirrorsGone()),
                        Keys.number(tally.level())));
    }

    @Override
    public ClusterRow cluster() {
        return bytes.get(Database.DEFAULT, CLUSTER)
                .map(row -> RowMessages.fromBytes("cluster", ClusterRow.class, row))
                .orElse(ClusterRow.UNFORMED);
    }

    @Override
    public void putCluster(ClusterRow row) {
        if (row.rebuilt()) {
            Store.raiseFormat(bytes, StorageFormat.SAFE_DEFAULTS.number());
        }
        bytes.put(Database.DEFAULT, CLUSTER, RowMessages.toBytes(ClusterRow.class, row));
    }
}
