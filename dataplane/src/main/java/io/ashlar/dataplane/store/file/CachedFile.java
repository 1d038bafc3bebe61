package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;

/**
 * Reads a file from the page cache without blocking, using {@code preadv2} with {@code RWF_NOWAIT}.
 *
 * <p>On a cache miss that call returns early, but it also starts readahead, which can block when
 * the disk's queue is full. After a miss, the next reads therefore first ask {@code mincore}
 * whether their pages are cached. After a long run of hits, that check is dropped again to save the
 * system call.
 */
final class CachedFile implements CachedBytes, AutoCloseable {

    /** The number of reads after a miss that call {@code mincore} first. */
    private static final int CHECKS_AFTER_MISS = 1 << 10;

    private static final ThreadLocal<Memory> MEMORY = ThreadLocal.withInitial(Memory::new);

    private final NativeFile file;
    private final MemorySegment map;
    private final long length;
    private final InFlightWrites inFlight;
    private volatile int checksLeft = CHECKS_AFTER_MISS;

    /** Tells whether a range has direct writes in flight, so that cached pages may be stale. */
    interface InFlightWrites {
        boolean test(long at, int length);
    }

    /** The per-thread buffers for the system calls. */
    private static final class Memory {
        final byte[] copy = new byte[MOST];
        final MemorySegment bytes = Arena.ofAuto().allocate(MOST, Long.BYTES);
        final MemorySegment vector = NativeFile.vector(Arena.ofAuto(), bytes);
        final MemorySegment pages = Arena.ofAuto().allocate(MOST / NativeFile.PAGE + 2);
    }

    /**
     * Opens a second descriptor for {@code path}. Only the first {@code length} bytes will be read.
     *
     * @throws IOException if the file cannot be opened or mapped
     */
    CachedFile(Path path, long length, InFlightWrites inFlight) throws IOException {
        this.inFlight = inFlight;
        this.file = NativeFile.openCached(path);
        this.length = length;
        try {
            this.map = file.map(length);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    @Override
    public boolean read(int length, long at, Sink sink) {
        Memory memory = MEMORY.get();
        int left = checksLeft;
        if (left > 0) {
            if (!NativeFile.resident(map, at, length, memory.pages)) {
                checksLeft = CHECKS_AFTER_MISS;
                return false;
            }
            checksLeft = left - 1; // a lost update costs one extra check
        }
        if (take(memory, length, at, sink)) {
            return true;
        }
        checksLeft = CHECKS_AFTER_MISS;
        return false;
    }

    @Override
    public boolean fetch(int length, long at, Sink sink) {
        return take(MEMORY.get(), length, at, sink);
    }

    private boolean take(Memory memory, int length, long at, Sink sink) {
        if (inFlight.test(at, length) || file.readNow(memory.vector, length, at) < length) {
            return false;
        }
        MemorySegment.copy(memory.bytes, ValueLayout.JAVA_BYTE, 0, memory.copy, 0, length);
        sink.take(memory.copy);
        return true;
    }

    @Override
    public void close() {
        NativeFile.unmap(map, length);
        file.close();
    }
}
