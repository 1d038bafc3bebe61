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
record StoredTable<K, V>(Column<K, V> column, Bytes bytes, Optional<DecodedRows<K, V>> decoded)
        implements Table<K, V> {

    StoredTable(TableSpec<K, V> spec, Bytes bytes) {
        this(new Column<>(spec), bytes, Optional.empty());
    }

    StoredTable(TableSpec<K, V> spec, Bytes bytes, DecodedRows<K, V> decoded) {
        this(new Column<>(spec), bytes, Optional.of(decoded));
    }

    private V row(K key, byte[] stored) {
        return decoded.isPresent()
                ? decoded.get().decode(key, stored, column::row)
                : column.row(stored);
    }

    @Override
    public Optional<V> get(K key) {
        return bytes.get(column.number(), column.keyBytes(key)).map(stored -> row(key, stored));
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
                (keyBytes, stored) -> {
                    K key = column.key(keyBytes);
                    visitor.accept(key, row(key, stored));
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
                    (keyBytes, stored) -> {
                        K key = column.key(keyBytes);
                        page.add(Map.entry(key, row(key, stored)));
                        return page.size() < most;
                    });
        }
        return page;
    }

    @Override
    public void put(K key, V row) {
        Store.raiseFormat(bytes, column.format(row));
        bytes.put(column.number(), column.keyBytes(key), column.rowBytes(row));
    }

    @Override
    public void remove(K key) {
        decoded.ifPresent(rows -> rows.evict(key));
        bytes.remove(column.number(), column.keyBytes(key));
    }
}
