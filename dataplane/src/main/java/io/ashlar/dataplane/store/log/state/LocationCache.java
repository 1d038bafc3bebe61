package io.ashlar.dataplane.store.log.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the locations of the map pages that {@link MapPageCache} evicts. When its memory is used
 * up, it evicts clean pages with the CLOCK algorithm. Runs on the device thread.
 */
public final class LocationCache implements AutoCloseable {

    /** Bounds the time of an eviction while nearly all pages are in use. */
    private static final int MAX_SCANS = 64;

    /** Giving up this many slots at once takes a few milliseconds. */
    private static final int MAX_RELEASED = 1 << 10;

    private final LocationMemory memory;
    private final List<LocationPage> pages = new ArrayList<>();
    private boolean started;
    private int hand;
    private volatile int size;

    LocationCache(LocationMemory memory) {
        this.memory = memory;
        memory.join();
    }

    /**
     * Ends recovery, which needs whole pages to reuse what an interrupted checkpoint has stored.
     */
    public void start() {
        started = true;
    }

    boolean isStarted() {
        return started;
    }

    /** Returns false if the server has no memory for locations. */
    public boolean isEnabled() {
        return memory.isEnabled();
    }

    /** Returns whether a further page would have to replace another. */
    public boolean isFull() {
        return memory.isFull();
    }

    /** Returns the number of pages. Thread-safe. */
    public int size() {
        return size;
    }

    /**
     * Returns the locations of a clean page, for its map to keep; null if they do not fit.
     *
     * @param mayEvict whether they may replace those of another page. All stored pages must then
     *     have been flushed to the file
     */
    @Nullable LocationPage add(MapPage page, boolean mayEvict) {
        if (!started || !isEnabled() || !LocationPage.canHold(page)) {
            return null;
        }
        LocationMemory.Slot slot = memory.take(size);
        if (slot == null && mayEvict) {
            slot = evict();
        }
        if (slot == null) {
            return null;
        }
        LocationPage located = new LocationPage(page, slot);
        located.position(size);
        pages.add(located);
        size = pages.size();
        return located;
    }

    /** Frees a page that its map no longer has. */
    void remove(LocationPage page) {
        memory.release(unlist(page));
    }

    private LocationMemory.Slot unlist(LocationPage page) {
        LocationPage last = pages.removeLast();
        if (!last.equals(page)) {
            last.position(page.position());
            pages.set(page.position(), last);
        }
        size = pages.size();
        return page.memory();
    }

    /** Returns the slot of an unused page, or null if it finds none soon. */
    private LocationMemory.@Nullable Slot evict() {
        for (int left = Math.min(MAX_SCANS, size); left > 0; left--) {
            hand = (hand + 1) % size;
            LocationPage page = pages.get(hand);
            if (!page.takeReference() && !page.dirty()) {
                page.map().forget(page);
                return unlist(page);
            }
        }
        return null;
    }

    /** Gives up slots that devices with less than their share lack. */
    void releaseWanted() {
        for (int left = memory.takeWanted(size, MAX_RELEASED); left > 0; left--) {
            LocationMemory.Slot slot = evict();
            if (slot != null) {
                memory.release(slot);
            }
        }
    }

    /** Leaves the memory to the other devices. No map may be used afterwards. */
    @Override
    public void close() {
        pages.forEach(page -> memory.release(page.memory()));
        pages.clear();
        size = 0;
        memory.leave();
    }
}
