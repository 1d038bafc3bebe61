package io.ashlar.metadata.table;

import io.ashlar.metadata.model.ClusterRow;
import io.ashlar.metadata.model.NewsRange;
import io.ashlar.metadata.model.Tally;

/** The mapping tables in writable form, as the code that applies an event sees them. */
public interface Tables extends TablesView {

    @Override
    <K, V> Table<K, V> table(TableSpec<K, V> spec);

    /** Inserts or replaces a row. */
    default <K, V> void put(TableSpec<K, V> spec, K key, V row) {
        table(spec).put(key, row);
    }

    /** Removes a row, if there is one. */
    default <K> void remove(TableSpec<K, ?> spec, K key) {
        table(spec).remove(key);
    }

    /** Replaces the range of stored cluster events. */
    default void putNewsRange(NewsRange range) {
        put(Schema.NEWS_RANGE, Only.ROW, range);
    }

    /** Replaces the counters. */
    default void putTally(Tally tally) {
        put(Schema.TALLY, Only.ROW, tally);
    }

    /** Replaces the cluster's row. */
    default void putCluster(ClusterRow row) {
        put(Schema.CLUSTER, Only.ROW, row);
    }
}
