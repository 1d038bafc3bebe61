package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.Blocks;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * The memory of the maps of a device. Bounds their pages: lets go of those loaded longest ago that
 * can be loaded again. Those that differ from what is stored cannot: half of the bound is theirs
 * before a checkpoint is due, and all of it before changes wait for one.
 */
public final class MapPageCache implements AutoCloseable {

    /** Pages looked at to let go of one. */
    private static final int SCANS_PER_EVICTION = 4;

    private final ArrayDeque<MapPage> loaded = new ArrayDeque<>();
    private final int limit;
    private final PageSlab slab = new PageSlab(MapPage.MEMORY);

    /** Of its own: who still looks at a page that was let go must find words of a page. */
    private final PageSlab index = new PageSlab(Blocks.SIZE);

    private final MemorySegment holes = slab.take();
    private List<MapPage> changed = new ArrayList<>();
    private int dirty;
    private int indexDirty;
    private long fetches;

    MapPageCache(int limit) {
        this.limit = limit;
    }

    /** What a page says that was never touched. Not to be changed. */
    MemorySegment holes() {
        return holes;
    }

    /** A page of holes that is now in memory. */
    MapPage create(BlockMap map, int number) {
        MapPage page = new MapPage(map, number, slab.take());
        loaded.add(page);
        return page;
    }

    /** Nobody looks at it any more. */
    void release(MapPage page) {
        dirty -= page.dirty() ? 1 : 0;
        page.dirty(false);
        slab.release(page.words());
    }

    /** Memory for a part of an index, zeros. */
    MemorySegment indexEntries() {
        return index.take();
    }

    /** Nobody looks at it any more. */
    void releaseIndex(MemorySegment entries) {
        index.release(entries);
    }

    /** So many parts of an index more, or less, differ from what is stored. */
    void indexChanged(int change) {
        indexDirty += change;
    }

    /** Something of a map is read from the device, while the device's thread waits. */
    void fetched() {
        fetches++;
    }

    /** How often something was. */
    public long fetches() {
        return fetches;
    }

    /** A page comes to differ from what is stored. */
    void change(MapPage page) {
        if (!page.dirty()) {
            page.dirty(true);
            changed.add(page);
            dirty++;
        }
    }

    /** A page is stored as it is. */
    void stored(MapPage page) {
        dirty--;
        page.dirty(false);
    }

    /** The pages that came to differ from what is stored since the last call. */
    public List<MapPage> takeChanged() {
        List<MapPage> taken = changed;
        changed = new ArrayList<>();
        return taken;
    }

    /** How many pages the next checkpoint stores. */
    public int dirty() {
        return dirty;
    }

    /** How many parts of indexes it stores at most: each page may change another. */
    public int maxDirtyParts() {
        return dirty + indexDirty;
    }

    /** Whether so many pages differ from what is stored that a checkpoint is due. */
    public boolean needsCheckpoint() {
        return dirty > limit / 2;
    }

    /** Whether changes have to wait for the checkpoint. */
    public boolean full() {
        return dirty > limit;
    }

    /** Lets go of what is too much. Everything stored must be in the file by now. */
    public void trim() {
        for (int n = SCANS_PER_EVICTION * (loaded.size() - limit);
                n > 0 && loaded.size() > limit;
                n--) {
            MapPage oldest = loaded.remove();
            if (!oldest.map().evict(oldest)) {
                loaded.add(oldest);
            }
        }
    }

    @Override
    public void close() {
        slab.close();
        index.close();
    }
}
