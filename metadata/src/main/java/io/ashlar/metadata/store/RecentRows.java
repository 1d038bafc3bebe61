package io.ashlar.metadata.store;

import io.ashlar.metadata.table.Table;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A read-only table that keeps the rows of its latest lookups. Planning looks up the same few
 * mirrors and volumes many times in a row, and each lookup in RocksDB takes microseconds. The
 * underlying table must not change. Thread-safe.
 */
final class RecentRows<K, V> extends ReadOnlyTable<K, V> {

    private static final int SLOTS = 64;

    private record Lookup<K, V>(K key, Optional<V> row) {}

    private final AtomicReferenceArray<@Nullable Lookup<K, V>> slots =
            new AtomicReferenceArray<>(SLOTS);

    RecentRows(Table<K, V> stored) {
        super(stored);
    }

    @Override
    public Optional<V> get(K key) {
        int slot = Math.floorMod(key.hashCode(), SLOTS);
        Lookup<K, V> last = slots.get(slot);
        if (last == null || !last.key().equals(key)) {
            last = new Lookup<>(key, stored.get(key));
            slots.set(slot, last);
        }
        return last.row();
    }

    @Override
    public void scan(BiConsumer<? super K, ? super V> visitor) {
        stored.scan(visitor);
    }
}
