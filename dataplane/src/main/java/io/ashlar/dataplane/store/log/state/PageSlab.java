package io.ashlar.dataplane.store.log.state;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;

/**
 * Memory for pages of maps, and for parts of their indexes, outside the heap, where no collection
 * copies it. Taken in chunks that are kept until the device is closed; the bound is kept by {@link
 * MapPageCache}.
 */
final class PageSlab implements AutoCloseable {

    private static final int PAGES_PER_CHUNK = 64;

    private final int pageBytes;
    private final Arena arena = Arena.ofShared(); // opened by one thread, run by another
    private final ArrayDeque<MemorySegment> free = new ArrayDeque<>();

    /** Of pages that take so many bytes in memory, whole words. */
    PageSlab(int pageBytes) {
        this.pageBytes = pageBytes;
    }

    /** A page of zeros. */
    MemorySegment take() {
        if (free.isEmpty()) {
            MemorySegment chunk = arena.allocate((long) PAGES_PER_CHUNK * pageBytes, Long.BYTES);
            for (int i = 0; i < PAGES_PER_CHUNK; i++) {
                free.add(chunk.asSlice((long) i * pageBytes, pageBytes));
            }
        }
        return free.remove().fill((byte) 0);
    }

    /** Nobody looks at the page any more. */
    void release(MemorySegment page) {
        free.add(page);
    }

    @Override
    public void close() {
        arena.close();
    }
}
