package io.ashlar.metadata.store;

import io.ashlar.metadata.table.Table;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** The base of the caching views: refuses writes, and reads ranges from the stored table. */
abstract class ReadOnlyTable<K, V> implements Table<K, V> {

    final Table<K, V> stored;

    ReadOnlyTable(Table<K, V> stored) {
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

    @Override
    public void put(K key, V row) {
        throw new UnsupportedOperationException("a view is read only");
    }

    @Override
    public void remove(K key) {
        throw new UnsupportedOperationException("a view is read only");
    }
}
