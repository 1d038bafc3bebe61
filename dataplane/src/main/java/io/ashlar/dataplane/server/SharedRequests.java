package io.ashlar.dataplane.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Keeps one request in flight for each key, on a virtual thread. Callers with the same key share
 * answers. Thread-safe.
 */
final class SharedRequests<K, A> {

    /** Which answer a caller gets if a request with its key is already in flight. */
    enum Late {
        /** The answer to that request. For idempotent commands. */
        JOINS,
        /** The answer to the next request. For reads, which must start after the call. */
        WAITS_FOR_NEXT
    }

    private final Late late;
    private final Function<K, A> request;

    /** Has a key for as long as its thread runs. */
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

    /** Returns the late callers that share the answer. */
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
