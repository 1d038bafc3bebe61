package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;

/** A store in memory, with a clock that advances with each write. */
final class MemoryStore implements ObjectStore, InstantSource {
    static final Instant START = Instant.parse("2026-03-02T00:00:00Z");

    private static final class Stored {
        private final byte[] bytes;
        private final Instant modified;

        Stored(byte[] bytes, Instant modified) {
            this.bytes = bytes;
            this.modified = modified;
        }
    }

    private final TreeMap<String, Stored> objects = new TreeMap<>();
    private Instant now = START;

    synchronized MemoryStore copy() {
        MemoryStore copy = new MemoryStore();
        copy.objects.putAll(objects);
        copy.now = now;
        return copy;
    }

    @Override
    public synchronized Instant instant() {
        return now;
    }

    synchronized void advance(Duration time) {
        now = now.plus(time);
    }

    /** The names that contain a text. */
    synchronized List<String> names(String text) {
        return objects.keySet().stream().filter(name -> name.contains(text)).toList();
    }

    /** Inverts one byte of an object. */
    synchronized void flip(String name, int offset) {
        byte[] bytes = read(name);
        bytes[Math.floorMod(offset, bytes.length)] ^= (byte) 0xff;
        write(name, bytes);
    }

    private synchronized byte[] stored(String name) {
        Stored stored = objects.get(name);
        if (stored == null) {
            throw new StorageException(ErrorCode.NOT_FOUND, "the store has no " + name);
        }
        return stored.bytes;
    }

    @Override
    public byte[] read(String name) {
        return stored(name).clone();
    }

    @Override
    public byte[] read(String name, long offset, int length) {
        byte[] bytes = stored(name);
        if (offset + length > bytes.length) {
            throw new StorageException(ErrorCode.CORRUPT, name + " is truncated");
        }
        return Arrays.copyOfRange(bytes, (int) offset, (int) offset + length);
    }

    @Override
    public synchronized void write(String name, byte[] bytes) {
        now = now.plusSeconds(6);
        objects.put(name, new Stored(bytes.clone(), now));
    }

    @Override
    public synchronized List<Entry> list(String prefix) {
        return objects.subMap(prefix, prefix + Character.MAX_VALUE).entrySet().stream()
                .map(object ->
                        new Entry(
                                object.getKey(),
                                object.getValue().bytes.length,
                                object.getValue().modified,
                                false))
                .toList();
    }

    @Override
    public synchronized void delete(String name) {
        objects.remove(name);
    }

    @Override
    public void close() {}
}
