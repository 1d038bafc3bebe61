package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.Blocks;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.LongAdder;

/**
 * Caches a device's block map pages in off-heap memory. When it holds more pages than its limit, it
 * evicts clean pages with the CLOCK algorithm: in the order in which they were loaded, except that
 * a page which was used meanwhile gets a second chance. Dirty pages cannot be evicted until a
 * checkpoint has stored them. A checkpoint is therefore due when the dirty pages exceed half the
 * limit, and writes wait when the dirty pages exceed the whole limit. The limit changes as the
 * devices of a server share their {@link MapMemory}. Runs on the device thread.
 */
public final class MapPageCache implements AutoCloseable {

    /** The maximum number of pages examined per eviction. */
    private static final int SCANS_PER_EVICTION = 4;

    /** Bounds the time of an eviction while nearly all pages are in use. */
    private static final int MAX_SECOND_CHANCES = 64;

    /** Keeping the locations of this many pages takes a few milliseconds. */
    private static final int MAX_CONVERTED = 2 << 10;

    private static final int MAX_OFFERED = 64;

    /** In addition to the pages, one index part is cached for this many of them. */
    private static final int PAGES_PER_PART = 4;

    /** Enough for one part of each layer of a mirror with many snapshots. */
    private static final int MIN_PARTS = 256;

    /** The queues are purged when one in this many of their pages has been removed from its map. */
    private static final int PURGE_RATIO = 64;

    private final BlockingQueue<FetchedPage> offered = new ArrayBlockingQueue<>(MAX_OFFERED);
    private final ArrayDeque<MapPage> loaded = new ArrayDeque<>();
    private final SequencedSet<MapIndex.Part> parts = new LinkedHashSet<>();
    private final LongAdder misses = new LongAdder();
    private final MapMemory.Quota quota;
    private final PageSlab slab;
    private final LocationCache locations;
    private final int share;
    private final int maxParts;

    /**
     * The memory for index parts. It is separate from the memory for map pages, so that a reader
     * that races with the eviction of a page never interprets index data as map entries.
     */
    private final PageSlab index = new PageSlab(Blocks.SIZE);

    private final MemorySegment holes;
    private List<CachedPage> changed = new ArrayList<>();
    private int dirty;
    private int indexDirty;
    private int removed;
    private int partsSinceTrim;
    private int pagesSinceTrim;
    private long fetches;
    private boolean closed;

    MapPageCache(MapMemory memory, int share) {
        this.share = share;
        this.quota = memory.join(share);
        this.slab = quota.slab();
        this.maxParts = Math.max(MIN_PARTS, share / PAGES_PER_PART);
        this.holes = slab.take();
        this.locations = new LocationCache(memory.locations());
    }

    public LocationCache locations() {
        return locations;
    }

    /** Returns the number of pages that the device has added to the server's cache. */
    public int share() {
        return share;
    }

    /** Returns the shared memory of a page of holes. It must not be modified. */
    MemorySegment holes() {
        return holes;
    }

    /** Allocates a page in which every block is a hole. */
    MapPage create(BlockMap map, int number) {
        MapPage page = createUncached(map, number);
        loaded.add(page);
        pagesSinceTrim++;
        return page;
    }

    /**
     * Allocates such a page for brief use. It evicts no other page, and the caller must release it.
     */
    MapPage createUncached(BlockMap map, int number) {
        return new MapPage(map, number, slab.take());
    }

    /** Frees the memory for reuse. */
    void release(MapPage page) {
        discardChanges(page);
        slab.release(page.words());
    }

    private void discardChanges(CachedPage page) {
        dirty -= page.dirty() ? 1 : 0;
        page.dirty(false);
    }

    /**
     * Frees a page that its map has removed. Until it leaves the queues, it keeps that map on the
     * heap.
     */
    void remove(CachedPage page) {
        switch (page) {
            case MapPage whole -> {
                release(whole);
                removed++;
            }
            case LocationPage located -> {
                discardChanges(located);
                locations.remove(located);
            }
            case ReferencePage reference -> discardChanges(reference);
        }
    }

    private static boolean isRemoved(CachedPage page) {
        return page.map().cached(page.number()) != page;
    }

    /** Allocates zeroed memory for an index part. */
    MemorySegment indexEntries(MapIndex.Part part) {
        parts.add(part);
        partsSinceTrim++;
        return index.take();
    }

    /** Frees the memory for reuse. */
    void releaseIndex(MapIndex.Part part, MemorySegment entries) {
        parts.remove(part);
        index.release(entries);
    }

    /** Adjusts the count of dirty index parts. */
    void indexChanged(int change) {
        indexDirty += change;
    }

    /** Counts a blocking read of a map page or index part by the device thread. */
    void fetched() {
        fetches++;
    }

    /** Returns the number of such blocking reads so far. */
    public long fetches() {
        return fetches;
    }

    /** Counts a page that had to be read from the log. Thread-safe. */
    void missed() {
        misses.increment();
    }

    /** Returns the number of such pages so far. Thread-safe. */
    public long misses() {
        return misses.sum();
    }

    /** Keeps a page for {@link #installOffered}, unless too many wait. Thread-safe. */
    public void offer(FetchedPage page) {
        missed();
        boolean _ = offered.offer(page);
    }

    /** Caches the pages that event loops have read. */
    public void installOffered() {
        for (int left = offered.size(); left > 0; left--) {
            offered.remove().install();
        }
    }

    /** Marks a page as dirty. */
    void change(CachedPage page) {
        if (!page.dirty()) {
            page.dirty(true);
            changed.add(page);
            dirty++;
            quota.dirtied(dirty);
        }
    }

    /** Marks a page as clean, after it was stored. */
    void stored(CachedPage page) {
        dirty--;
        page.dirty(false);
    }

    /** Returns the pages that became dirty since the previous call. */
    public List<CachedPage> takeChanged() {
        List<CachedPage> taken = changed;
        changed = new ArrayList<>();
        return taken;
    }

    /** Returns the number of dirty pages. */
    public int dirty() {
        return dirty;
    }

    /**
     * Returns an upper bound for the index parts in the next checkpoint: each dirty page may add
     * one.
     */
    public int maxDirtyParts() {
        return dirty + indexDirty;
    }

    /** Returns whether so many pages are dirty that a checkpoint is due. */
    public boolean needsCheckpoint() {
        return dirty > quota.dirtyLimit() / 2;
    }

    /** Returns whether writes must wait for a checkpoint. */
    public boolean full() {
        return dirty > quota.dirtyLimit();
    }

    /**
     * Evicts pages and index parts above their limits. All stored ones must have been flushed to
     * the file.
     */
    public void trim() {
        forgetFirstUses();
        if (removed > loaded.size() / PURGE_RATIO) {
            removed = 0;
            loaded.removeIf(MapPageCache::isRemoved);
            changed.removeIf(MapPageCache::isRemoved);
        }
        quota.resizeFor(loaded.size(), dirty);
        quota.examined(evictExcess());
        trimIndex();
    }

    /** Returns the number of pages that it has examined. */
    private int evictExcess() {
        int examined = 0;
        for (int n = SCANS_PER_EVICTION * (loaded.size() - quota.limit());
                n > 0 && loaded.size() > quota.limit();
                n--) {
            examined += skipReferenced() + 1;
            evictOldest();
        }
        return examined;
    }

    /**
     * Leaves empty slots, and those of unused pages, to devices that have more misses. Call this
     * after {@link #trim}, and not on an event loop.
     */
    public void releaseUnused() {
        locations.releaseWanted();
        int slots =
                Math.min(
                        quota.catchUp(dirty),
                        locations.isEnabled() ? MAX_CONVERTED : Integer.MAX_VALUE);
        int empty = Math.clamp(quota.limit() - loaded.size(), 0, slots);
        for (int n = empty; n < slots; n++) {
            if (loaded.element().takeReference()) {
                loaded.add(loaded.remove());
            } else {
                evictOldest();
            }
        }
        quota.release(Math.clamp(quota.limit() - loaded.size(), 0, slots));
    }

    private void evictOldest() {
        MapPage oldest = loaded.remove();
        if (!oldest.map().evict(oldest)) {
            loaded.add(oldest);
        }
    }

    /** The request that has loaded a page does not earn it a second chance. */
    private void forgetFirstUses() {
        for (Iterator<MapPage> newest = loaded.descendingIterator();
                pagesSinceTrim > 0;
                pagesSinceTrim--) {
            boolean _ = newest.next().takeReference();
        }
    }

    private int skipReferenced() {
        int skipped = 0;
        for (; skipped < MAX_SECOND_CHANCES && loaded.element().takeReference(); skipped++) {
            loaded.add(loaded.remove());
        }
        return skipped;
    }

    /**
     * Examines a few parts for each newly loaded one. A full scan could be futile, because the
     * parts of cached pages cannot be evicted.
     */
    private void trimIndex() {
        for (int n = SCANS_PER_EVICTION * partsSinceTrim; n > 0 && parts.size() > maxParts; n--) {
            MapIndex.Part oldest = parts.getFirst();
            if (!oldest.evict()) {
                parts.addLast(oldest);
            }
        }
        partsSinceTrim = 0;
    }

    /** Returns the number of index parts in memory. */
    public int indexParts() {
        return parts.size();
    }

    /** Leaves the pages' memory to the other devices. No map may be used afterwards. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            loaded.stream().filter(page -> !isRemoved(page)).forEach(this::release);
            slab.release(holes);
            quota.leave();
            locations.close();
            index.close();
        }
    }
}
