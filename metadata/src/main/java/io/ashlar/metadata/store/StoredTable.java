package io.ashlar.metadata.store;

import io.ashlar.metadata.table.Table;
import io.ashlar.metadata.table.TableSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Presents one table of the key-value storage with typed keys and rows, by encoding and decoding
 * them.
 */
record StoredTable<K, V>(Column<K, V> column, Bytes bytes) implements Table<K, V> {

    StoredTable(TableSpec<K, V> spec, Bytes bytes) {
        this(new Column<>(spec), bytes);
    }

    @Override
    public Optional<V> get(K key) {
        return bytes.get(column.number(), column.keyBytes(key)).map(column::row);
    }

    @Override
    public void scan(BiConsumer<? super K, ? super V> visitor) {
        scan(column.from(), column.until(), visitor);
    }

    @Override
    public void scan(K first, K last, BiConsumer<? super K, ? super V> visitor) {
        scan(column.keyBytes(first), Optional.of(Keys.after(column.keyBytes(last))), visitor);
    }

    private void scan(
            byte[] from, Optional<byte[]> until, BiConsumer<? super K, ? super V> visitor) {
        bytes.scan(
                column.number(),
                from,
                until,
                (key, row) -> {
                    visitor.accept(column.key(key), column.row(row));
                    return true;
                });
    }

    @Override
    public List<Map.Entry<K, V>> page(K first, K last, int most) {
        List<Map.Entry<K, V>> page = new ArrayList<>();
        if (most > 0) {
            bytes.scan(
                    column.number(),
                    column.keyBytes(first),
                    Optional.of(Keys.after(column.keyBytes(last))),
                    (key, row) -> {
                        page.add(Map.entry(column.key(key), column.row(row)));
                        return page.size() < most;
                    });
        }
        return page;
    }

    @Override
    public void put(K key, V row) {
        long format = column.format(row);
        if (format > Store.FIRST_FORMAT
                && format
                        > bytes.get(Database.DEFAULT, Store.FORMAT_KEY)
                                .map(Keys::number)
                                .orElse(0L)) {
            bytes.put(Database.DEFAULT, Store.FORMAT_KEY, Keys.number(format));
        }
        bytes.put(column.number(), column.keyBytes(key), column.rowBytes(row));
    }

    @Override
    public void remove(K key) {
        bytes.remove(column.number(), column.keyBytes(key));
    }
}
