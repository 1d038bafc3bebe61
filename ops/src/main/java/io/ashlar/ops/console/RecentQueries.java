package io.ashlar.ops.console;

import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;

/** The cached queries for the most recently used keys. Thread-safe. */
final class RecentQueries<K, T> {

    private final int most;
    private final Function<K, CachedQuery<T>> create;
    private final SequencedMap<K, CachedQuery<T>> queries = new LinkedHashMap<>();

    RecentQueries(int most, Function<K, CachedQuery<T>> create) {
        this.most = most;
        this.create = create;
    }

    /** Returns the result for a key. May block, but does not delay callers with other keys. */
    T get(K key) {
        return query(key).get();
    }

    private synchronized CachedQuery<T> query(K key) {
        CachedQuery<T> query =
                Optional.ofNullable(queries.remove(key)).orElseGet(() -> create.apply(key));
        queries.put(key, query); // most recently used last
        if (queries.size() > most) {
            queries.pollFirstEntry();
        }
        return query;
    }
}
