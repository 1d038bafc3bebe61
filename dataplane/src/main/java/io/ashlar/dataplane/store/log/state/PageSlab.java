package io.ashlar.dataplane.store.log.state;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;

/**
 * A slab allocator for block map pages and index parts. The memory is off-heap, so the JVM's
 * garbage collector never copies it. Memory is not returned to the system until the slab is closed.
 * {@link MapPageCache} limits how much is allocated. Thread-safe.
 */
final class PageSlab implements AutoCloseable {

    private static final int PAGES_PER_CHUNK = 64;

    private final int pageBytes;
    private final Arena arena = Arena.ofShared(); // created and used by different threads
    private final ArrayDeque<MemorySegment> free = new ArrayDeque<>();

    /** Creates a slab for pages of this size, which must be a multiple of 8. */
    PageSlab(int pageBytes) {
        this.pageBytes = pageBytes;
    }

    /** Allocates a zeroed page. */
    MemorySegment take() {
        return takeAny().fill((byte) 0);
    }

    private synchronized MemorySegment takeAny() {
        if (free.isEmpty()) {
            MemorySegment chunk = arena.allocate((long) PAGES_PER_CHUNK * pageBytes, Long.BYTES);
            for (int i = 0; i < PAGES_PER_CHUNK; i++) {
                free.add(chunk.asSlice((long) i * pageBytes, pageBytes));
            }
        }
        return free.remove();
    }

    /** Frees a page for reuse. */
    synchronized void release(MemorySegment page) {
        free.add(page);
    }

    @Override
    public void close() {
        arena.close();
    }
}
