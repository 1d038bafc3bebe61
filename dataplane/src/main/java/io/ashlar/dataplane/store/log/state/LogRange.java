package io.ashlar.dataplane.store.log.state;

import io.ashlar.dataplane.store.file.CachedBytes;

/** A range of bytes in the log, at most {@link CachedBytes#MOST} long. */
public record LogRange(long at, int length) {

    /** Returns whether the range can be read without waiting for the disk. */
    public boolean isCached(CachedBytes cache) {
        return cache.read(length, at, _ -> {});
    }

    /** Starts reading the range into the page cache. Returns true if it is there already. */
    public boolean prefetch(CachedBytes cache) {
        return cache.fetch(length, at, _ -> {});
    }
}
