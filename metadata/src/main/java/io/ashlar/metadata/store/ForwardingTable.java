package io.ashlar.metadata.store;

import io.ashlar.metadata.table.Table;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** The base of the caching tables: passes range reads to the stored table. */
abstract class ForwardingTable<K, V> implements Table<K, V> {

    final Table<K, V> stored;

    ForwardingTable(Table<K, V> stored) {
        this.stored = stored;
    }

    @Override
    public void scan(K first, K last, BiConsumer<? super K, ? super V> visitor) {
        stored.scan(first, last, visitor);
    }

    @Override
    public List<Map.Entry<K, V>> page(K first, K last, int most) {
        return stored.page(first, last, most);
    }
}
