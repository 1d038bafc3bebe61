package io.ashlar.dataplane.server.control;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Merges concurrent requests that have the same key. At most one request per key is in flight, on a
 * virtual thread, and its answer is delivered to several callers. Thread-safe.
 */
final class SharedRequests<K, A> {

    /**
     * Selects the answer that a caller gets if a request with the same key is already in flight.
     */
    enum Late {
        /** The caller gets the answer to the request in flight. This suits idempotent commands. */
        JOINS,
        /**
         * The caller gets the answer to the next request. This suits reads, which must start after
         * the call to return current data.
         */
        WAITS_FOR_NEXT
    }

    private final Late late;
    private final Function<K, A> request;

    /**
     * The callers that arrived while a request was in flight, by key. A key is present exactly
     * while its request is in flight.
     */
    private final Map<K, List<Consumer<A>>> waiting = new HashMap<>();

    /** Creates an instance. {@code request} may block, and must not throw. */
    SharedRequests(Late late, Function<K, A> request) {
        this.late = late;
        this.request = request;
    }

    synchronized void add(K key, Consumer<A> caller) {
        List<Consumer<A>> callers = waiting.get(key);
        if (callers == null) {
            waiting.put(key, new ArrayList<>());
            start(key, List.of(caller));
        } else {
            callers.add(caller);
        }
    }

    private void start(K key, List<Consumer<A>> callers) {
        Thread.startVirtualThread(() -> {
            A answer = request.apply(key);
            List<Consumer<A>> joined = ended(key);
            callers.forEach(caller -> caller.accept(answer));
            joined.forEach(caller -> caller.accept(answer));
        });
    }

    /**
     * Ends the request for a key, and returns the callers that arrived meanwhile and share its
     * answer. If they need a newer answer, it starts another request for them instead.
     */
    private synchronized List<Consumer<A>> ended(K key) {
        List<Consumer<A>> callers = waiting.getOrDefault(key, List.of());
        if (late == Late.JOINS || callers.isEmpty()) {
            waiting.remove(key);
            return callers;
        }
        waiting.put(key, new ArrayList<>());
        start(key, callers);
        return List.of();
    }
}
