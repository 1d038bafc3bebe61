package io.ashlar.metadata.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The tables as sorted maps in memory, for the simulator and tests. Not thread-safe. */
public final class MemoryTables extends DeclaredTables {

    /** Creates the empty tables of a cluster that is not formed yet. */
    public MemoryTables() {}

    @Override
    protected <K, V> Table<K, V> open(TableSpec<K, V> spec) {
        return new Sorted<>(new TreeMap<>(spec.key().order()));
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
            // A stream would first count all rows of the range.
            List<Map.Entry<K, V>> rows = new ArrayList<>();
            var rest = map.subMap(first, true, last, true).entrySet().iterator();
            while (rows.size() < most && rest.hasNext()) {
                rows.add(Map.Entry.copyOf(rest.next()));
            }
            return rows;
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
