package io.ashlar.metadata.store;

import java.util.Optional;
import java.util.function.BiPredicate;

/** The key-value storage under the tables: a RocksDB snapshot, or an open write batch. */
interface Bytes {

    Optional<byte[]> get(int column, byte[] key);

    /**
     * Visits rows in key order from {@code from} up to {@code until}, exclusive, while the visitor
     * returns true.
     */
    void scan(int column, byte[] from, Optional<byte[]> until, BiPredicate<byte[], byte[]> visitor);

    void put(int column, byte[] key, byte[] row);

    void remove(int column, byte[] key);
}
