package io.ashlar.metadata.catalog;

import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Wraps tables, and counts the rows that are read. */
final class CountedTables {

    private final TablesView tables;
    private long rows;

    CountedTables(TablesView tables) {
        this.tables = tables;
    }

    /** Returns the number of rows read since the last call. */
    long rows() {
        long counted = rows;
        rows = 0;
        return counted;
    }

    /** Writable if the counted tables are. */
    Tables view() {
        return (Tables)
                Proxy.newProxyInstance(
                        TablesView.class.getClassLoader(),
                        new Class<?>[] {Tables.class},
                        (_, method, arguments) -> {
                            Object found = invoke(method, arguments);
                            return found instanceof Table<?, ?> table
                                    ? new Counted<>(table)
                                    : found;
                        });
    }

    private Object invoke(Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(tables, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private final class Counted<K, V> implements Table<K, V> {
        private final Table<K, V> table;

        Counted(Table<K, V> table) {
            this.table = table;
        }

        @Override
        public void put(K key, V row) {
            table.put(key, row);
        }

        @Override
        public void remove(K key) {
            table.remove(key);
        }

        @Override
        public Optional<V> get(K key) {
            rows++;
            return table.get(key);
        }

        @Override
        public void scan(BiConsumer<? super K, ? super V> visitor) {
            table.scan((key, row) -> {
                rows++;
                visitor.accept(key, row);
            });
        }

        @Override
        public void scan(K first, K last, BiConsumer<? super K, ? super V> visitor) {
            table.scan(
                    first,
                    last,
                    (key, row) -> {
                        rows++;
                        visitor.accept(key, row);
                    });
        }

        @Override
        public List<Map.Entry<K, V>> page(K first, K last, int most) {
            List<Map.Entry<K, V>> page = table.page(first, last, most);
            rows += page.size();
            return page;
        }
    }
}
