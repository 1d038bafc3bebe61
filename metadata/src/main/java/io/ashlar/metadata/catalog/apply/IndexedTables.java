package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.table.DeclaredTables;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.TableSpec;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Wraps the tables so that every write also updates the indexes. */
final class IndexedTables extends DeclaredTables {

    private final Tables rows;

    IndexedTables(Tables rows) {
        this.rows = rows;
        Indexes indexes = new Indexes(rows);
        ScheduleIndex schedules = new ScheduleIndex(rows);
        watch(
                Schema.VOLUMES,
                (before, after) -> {
                    indexes.volume(before, after);
                    schedules.volume(before, after);
                });
        watch(Schema.JOBS, schedules::schedule);
        watch(Schema.SCHEDULES, schedules::schedule);
        watch(Schema.SELECTED, schedules::selected);
        watch(Schema.EXTENTS, indexes::extent);
        watch(Schema.LOCATIONS, indexes::location);
        watch(Schema.SNAPSHOTS, indexes::snapshot);
    }

    private <K, V> void watch(TableSpec<K, V> spec, Watcher<V> watcher) {
        use(spec, new Watched<>(rows.table(spec), watcher));
    }

    private interface Watcher<V> {

        /** Called after a write. An empty value means that the row does not exist. */
        void changed(Optional<V> before, Optional<V> after);
    }

    private record Watched<K, V>(Table<K, V> table, Watcher<V> watcher) implements Table<K, V> {

        @Override
        public Optional<V> get(K key) {
            return table.get(key);
        }

        @Override
        public void scan(BiConsumer<? super K, ? super V> visitor) {
            table.scan(visitor);
        }

        @Override
        public void scan(K first, K last, BiConsumer<? super K, ? super V> visitor) {
            table.scan(first, last, visitor);
        }

        @Override
        public List<Map.Entry<K, V>> page(K first, K last, int most) {
            return table.page(first, last, most);
        }

        @Override
        public void put(K key, V row) {
            Optional<V> before = table.get(key);
            table.put(key, row);
            watcher.changed(before, Optional.of(row));
        }

        @Override
        public void remove(K key) {
            Optional<V> before = table.get(key);
            table.remove(key);
            watcher.changed(before, Optional.empty());
        }
    }

    @Override
    protected <K, V> Table<K, V> open(TableSpec<K, V> spec) {
        return rows.table(spec);
    }
}
