package io.ashlar.metadata.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * A read-only table, sorted by key.
 *
 * @param <K> the key type
 * @param <V> the row type
 */
public interface TableView<K, V> {

    /** Returns the row with this key, if it exists. */
    Optional<V> get(K key);

    /** Returns the row with this key, which must exist. */
    default V require(K key) {
        return get(key).orElseThrow();
    }

    /** Whether the row with this key exists, and meets the condition. */
    default boolean has(K key, Predicate<? super V> condition) {
        return get(key).filter(condition).isPresent();
    }

    /** Visits all rows in the order of their keys. */
    void scan(BiConsumer<? super K, ? super V> visitor);

    /** Visits the rows with keys from {@code first} to {@code last}, inclusive, in order. */
    void scan(K first, K last, BiConsumer<? super K, ? super V> visitor);

    /**
     * Returns the first rows with keys from {@code first} to {@code last}, inclusive, in order.
     *
     * @param most the maximum number of rows
     */
    List<Map.Entry<K, V>> page(K first, K last, int most);

    /** The rows with keys from {@code first} to {@code last}, inclusive, in order. */
    default List<V> rows(K first, K last) {
        List<V> rows = new ArrayList<>();
        scan(first, last, (_, row) -> rows.add(row));
        return rows;
    }

    /** The keys from {@code first} to {@code last}, inclusive, in order. */
    default List<K> keys(K first, K last) {
        List<K> keys = new ArrayList<>();
        scan(first, last, (key, _) -> keys.add(key));
        return keys;
    }

    /** All rows in the order of their keys. */
    default List<V> rows() {
        List<V> rows = new ArrayList<>();
        scan((_, row) -> rows.add(row));
        return rows;
    }
}
