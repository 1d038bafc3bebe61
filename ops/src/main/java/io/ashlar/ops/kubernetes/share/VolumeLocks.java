package io.ashlar.ops.kubernetes.share;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** A lock for each volume, so that a slow call delays no other volume. Not reentrant. */
final class VolumeLocks {

    private final Map<String, CompletableFuture<Boolean>> held = new ConcurrentHashMap<>();

    <T> T locked(String volume, Supplier<T> work) {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        for (CompletableFuture<Boolean> other = held.putIfAbsent(volume, released);
                other != null;
                other = held.putIfAbsent(volume, released)) {
            other.join();
        }
        try {
            return work.get();
        } finally {
            held.remove(volume);
            released.complete(true);
        }
    }
}
