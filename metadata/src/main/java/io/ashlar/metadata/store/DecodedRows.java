package io.ashlar.metadata.store;

import java.lang.ref.SoftReference;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Caches the decoded rows of a table across reads. While a large volume is repaired, the leader
 * reads all its extents many times a second. An entry is used only if the stored bytes equal its
 * own, so readers at different log indexes can share it. Thread-safe.
 */
final class DecodedRows<K, V> {

    /** As many as the largest volume has extents. */
    private static final int SLOTS = 4096;

    static final int MAX_ROW_BYTES = 512;

    private static final class Entry<V> extends SoftReference<V> {
        private final byte[] stored;

        Entry(byte[] stored, V row) {
            super(row);
            this.stored = stored;
        }
    }

    private final AtomicReferenceArray<@Nullable Entry<V>> slots =
            new AtomicReferenceArray<>(SLOTS);

    /** Returns the row that {@code stored} encodes. The caller must not change that array later. */
    V decode(K key, byte[] stored, Function<byte[], V> decoder) {
        Entry<V> entry = slots.get(slot(key));
        V row = entry != null && Arrays.equals(entry.stored, stored) ? entry.get() : null;
        if (row == null) {
            row = decoder.apply(stored);
            if (stored.length <= MAX_ROW_BYTES) {
                slots.set(slot(key), new Entry<>(stored, row));
            }
        }
        return row;
    }

    /** Frees the memory of a removed row. */
    void evict(K key) {
        slots.set(slot(key), null);
    }

    private int slot(K key) {
        return Math.floorMod(key.hashCode(), SLOTS);
    }
}
