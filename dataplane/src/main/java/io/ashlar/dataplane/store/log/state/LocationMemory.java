package io.ashlar.dataplane.store.log.state;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The off-heap memory for {@link LocationPage}s that the devices of a server share. It is allocated
 * on demand. Once it is used up, a device that has less than an equal share gets slots from those
 * that have more. Thread-safe.
 */
public final class LocationMemory {

    private static final int SLOTS_PER_CHUNK = 32;

    /** The memory for one page. */
    record Slot(MemorySegment chunk, byte index) {}

    private final long limit;
    private final ArrayDeque<Slot> free = new ArrayDeque<>();
    private PageSlab chunks = newSlab();
    private long used;
    private int devices;

    /** The slots that devices below their share have lacked since the others last gave up some. */
    private volatile long wanted;

    /** Creates a memory of this size; 0 means that devices keep no locations. */
    public LocationMemory(long bytes) {
        this.limit = bytes / LocationPage.MEMORY;
    }

    /** Returns the size of a memory that holds this many pages. */
    public static long bytesFor(long pages) {
        return pages * LocationPage.MEMORY;
    }

    private static PageSlab newSlab() {
        return new PageSlab(SLOTS_PER_CHUNK * LocationPage.MEMORY);
    }

    boolean isEnabled() {
        return limit > 0;
    }

    synchronized boolean isFull() {
        return used == limit;
    }

    synchronized void join() {
        devices++;
    }

    /** Removes a device, which must have released its slots. */
    synchronized void leave() {
        devices--;
        if (devices == 0 && !free.isEmpty()) {
            free.clear();
            chunks.close();
            chunks = newSlab();
        }
    }

    /** Returns null if no slot is free. The caller has {@code held} slots. */
    synchronized @Nullable Slot take(int held) {
        if (used == limit) {
            wanted = Math.min(share(), wanted + (held < share() ? 1 : 0));
            return null;
        }
        if (free.isEmpty()) {
            MemorySegment chunk = chunks.take();
            for (int i = 0; i < SLOTS_PER_CHUNK; i++) {
                free.add(new Slot(chunk, (byte) i));
            }
        }
        used++;
        return free.remove();
    }

    synchronized void release(Slot slot) {
        used--;
        free.add(slot);
    }

    /** Returns how many slots a device that has {@code held} should release now, up to a limit. */
    int takeWanted(int held, int most) {
        if (wanted == 0) {
            return 0;
        }
        synchronized (this) {
            int count = Math.clamp(Math.min(wanted, held - share()), 0, most);
            wanted = wanted - count;
            return count;
        }
    }

    private long share() {
        return limit / devices;
    }
}
