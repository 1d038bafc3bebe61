package io.ashlar.metadata.table;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * An empty, read-only table. It is the default for tables that were added to {@link Tables} later,
 * so that older implementations of that interface still work.
 */
final class AbsentTable<K, V> implements Table<K, V> {
    @Override
    public Optional<V> get(K key) {
        return Optional.empty();
    }

    @Override
    public void scan(BiConsumer<? super K, ? super V> visitor) {}

    @Override
    public void scan(K first, K last, BiConsumer<? super K, ? super V> visitor) {}

    @Override
    public List<Map.Entry<K, V>> page(K first, K last, int most) {
        return List.of();
    }

    @Override
    public void put(K key, V row) {
        throw new UnsupportedOperationException("these tables cannot store " + row);
    }

    @Override
    public void remove(K key) {}
}
