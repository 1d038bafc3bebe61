package io.ashlar.metadata.store;

import io.ashlar.metadata.table.Table;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Caches the decoded rows of a small table that is often scanned and rarely changes. The first
 * reader fills the cache, and a writer replaces it with a new one. Thread-safe.
 */
final class CachedTable<K, V> {
    private volatile Optional<Map<K, V>> cached = Optional.empty();

    /**
     * Returns a read-only cached view. Every table passed to this method must have the same rows.
     */
    Table<K, V> over(Table<K, V> stored) {
        return new View(stored);
    }

    private final class View extends ForwardingTable<K, V> {
        View(Table<K, V> stored) {
            super(stored);
        }

        @Override
        public Optional<V> get(K key) {
            return cached.map(rows -> Optional.ofNullable(rows.get(key)))
                    .orElseGet(() -> stored.get(key));
        }

        @Override
        public void scan(BiConsumer<? super K, ? super V> visitor) {
            if (cached.isEmpty()) {
                Map<K, V> rows = new LinkedHashMap<>();
                stored.scan(rows::put);
                cached = Optional.of(rows);
            }
            cached.orElseThrow().forEach(visitor);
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
}
