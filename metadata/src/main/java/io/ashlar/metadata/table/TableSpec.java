package io.ashlar.metadata.table;

import java.util.function.Function;

/**
 * The declaration of one table in {@link Schema}.
 *
 * @param index its position in {@link Schema#tables()}, which is not stored
 * @param name its name in the store
 * @param format the function that returns the lowest format that can store a given row
 * @param <K> the key type
 * @param <V> the row type
 */
public record TableSpec<K, V>(
        int index,
        String name,
        KeyFormat<K> key,
        RowFormat<V> row,
        Function<V, StorageFormat> format) {

    /** Whether its key is {@link Only#ROW}. */
    public boolean hasOneRow() {
        return key.equals(KeyFormat.ONLY);
    }
}
