package io.ashlar.metadata.store;

import io.ashlar.metadata.table.Table;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A table that keeps the decoded rows of its latest lookups. Planning and applying an event look up
 * the same few rows many times, and each lookup takes microseconds. The underlying table must
 * change only through this one. Thread-safe while nothing writes.
 */
final class RecentRows<K, V> extends ForwardingTable<K, V> {

    private static final int SLOTS = 64;

    private record Lookup<K, V>(K key, Optional<V> row) {}

    private final AtomicReferenceArray<@Nullable Lookup<K, V>> slots =
            new AtomicReferenceArray<>(SLOTS);

    RecentRows(Table<K, V> stored) {
        super(stored);
    }

    @Override
    public Optional<V> get(K key) {
        int slot = slot(key);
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

    /** Does not cache the row, so that a lookup always returns what the stored bytes decode to. */
    @Override
    public void put(K key, V row) {
        slots.set(slot(key), null);
        stored.put(key, row);
    }

    @Override
    public void remove(K key) {
        slots.set(slot(key), null);
        stored.remove(key);
    }

    private int slot(K key) {
        return Math.floorMod(key.hashCode(), SLOTS);
    }
}
