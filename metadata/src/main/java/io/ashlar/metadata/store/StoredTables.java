package io.ashlar.metadata.store;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.DeclaredTables;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.TableSpec;
import java.util.Set;

/** Presents the key-value storage as the complete set of mapping tables. */
final class StoredTables extends DeclaredTables {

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
}
