package io.ashlar.metadata.catalog;

import io.ashlar.metadata.store.Applied;
import io.ashlar.metadata.store.Store;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.function.Function;

/** Tables in RocksDB, for benchmarks. */
final class OnDisk implements ManySnapshots.Storage {
    private final Store store;
    private long index;

    OnDisk(Store store) {
        this.store = store;
    }

    @Override
    public <T> T read(Function<TablesView, T> reading) {
        return store.read(reading);
    }

    @Override
    public <T> T apply(Function<Tables, T> change) {
        return store.apply(new Applied(1, ++index), change);
    }
}
