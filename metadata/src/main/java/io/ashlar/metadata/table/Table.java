package io.ashlar.metadata.table;

/**
 * A writable table. Reads see all earlier writes.
 *
 * @param <K> the key type
 * @param <V> the row type
 */
public interface Table<K, V> extends TableView<K, V> {

    /** Inserts or replaces a row. */
    void put(K key, V row);

    /** Removes a row, if there is one. */
    void remove(K key);
}
