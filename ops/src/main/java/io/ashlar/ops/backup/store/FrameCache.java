package io.ashlar.ops.backup.store;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The decoded chunks and block maps that a process has recently fetched from its backups, or is
 * fetching. It drops the least recently used beyond its size. Thread-safe.
 */
public final class FrameCache {

    private static final long MAX_BYTES = 160 << 20;

    /** A frame of one open backup. */
    record Key(Object image, Place place) {}

    private static final class Entry {
        final CompletableFuture<Object> value = new CompletableFuture<>();
        long bytes;
    }

    private final long capacity;
    private final LinkedHashMap<Key, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /** Creates a cache that suits this process's heap. */
    public FrameCache() {
        this(Math.min(MAX_BYTES, Runtime.getRuntime().maxMemory() / 4));
    }

    FrameCache(long capacity) {
        this.capacity = capacity;
    }

    long capacity() {
        return capacity;
    }

    /**
     * Returns a frame's future. If nobody fetches it, {@code missing} is told, and the caller must
     * end the fetch with {@link #complete} or {@link #fail}.
     */
    synchronized CompletableFuture<Object> lookUp(Key key, Consumer<Place> missing) {
        return entries.computeIfAbsent(
                        key,
                        _ -> {
                            missing.accept(key.place);
                            return new Entry();
                        })
                .value;
    }

    synchronized void complete(Key key, Object value, long size) {
        Entry entry = entries.get(key);
        if (entry == null || !entry.value.complete(value)) {
            return;
        }
        entry.bytes = size;
        bytes += size;
        for (Iterator<Entry> oldest = entries.values().iterator(); bytes > capacity; ) {
            Entry next = oldest.next();
            if (next.value.isDone()) {
                bytes -= next.bytes;
                oldest.remove();
            }
        }
    }

    /**
     * Fails the fetch with this future, unless it has ended. The next caller fetches the frame
     * again.
     */
    synchronized void fail(Key key, CompletableFuture<Object> fetch, Throwable cause) {
        if (fetch.completeExceptionally(cause)) {
            entries.remove(key);
        }
    }

    /** Frees the frames of a backup that is closed. */
    synchronized void forget(Object image) {
        entries.entrySet()
                .removeIf(entry -> {
                    boolean drop =
                            entry.getKey().image.equals(image) && entry.getValue().value.isDone();
                    bytes -= drop ? entry.getValue().bytes : 0;
                    return drop;
                });
    }
}
