package io.ashlar.ops.api.http;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Bounds the number of connections. At the limit, a new connection replaces the one that has waited
 * longest for a request, so slow or idle clients cannot lock others out. Runs on the event loop.
 */
final class ConnectionTable {

    private final int limit;
    private final Set<HttpConnection> open = ConcurrentHashMap.newKeySet();
    private final SequencedSet<HttpConnection> waiting = new LinkedHashSet<>();

    ConnectionTable(int limit) {
        this.limit = limit;
    }

    /** Adds a new connection, and returns the one that must be closed, which may be the same. */
    Optional<HttpConnection> add(HttpConnection connection) {
        open.add(connection);
        waiting.add(connection);
        if (open.size() <= limit) {
            return Optional.empty();
        }
        HttpConnection oldest = waiting.getFirst();
        remove(oldest);
        return Optional.of(oldest);
    }

    /** Protects a connection whose request is being handled. */
    void busy(HttpConnection connection) {
        waiting.remove(connection);
    }

    /** Notes that a connection waits for its next request. */
    void idle(HttpConnection connection) {
        if (open.contains(connection)) {
            waiting.add(connection);
        }
    }

    void remove(HttpConnection connection) {
        open.remove(connection);
        waiting.remove(connection);
    }

    /** The number of open connections. Any thread may call this. */
    int size() {
        return open.size();
    }
}
