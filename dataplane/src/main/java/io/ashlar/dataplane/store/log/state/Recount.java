package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.Blocks;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the live blocks of all segments again, after a damaged map page has lost the locations of
 * some. Those blocks would otherwise keep their segments in use for ever. It visits one map page in
 * each step, and follows the changes of the pages that it has visited. Runs on the device thread.
 */
public final class Recount {

    private static final int PREFETCH_PAGES = 16;

    private final Device device;

    /** The maps with pages to visit, each with the first such page. */
    private final Map<BlockMap, Integer> unvisited = new HashMap<>();

    private final ArrayDeque<BlockMap> order = new ArrayDeque<>();
    private int[] live = {};
    private long[] saved = {};
    private boolean requested;

    Recount(Device device) {
        this.device = device;
    }

    /** Called when a page has lost locations. */
    void request(BlockMap map, int page) {
        requested |= isVisited(map, page);
    }

    private boolean isVisited(BlockMap map, int page) {
        return page < unvisited.getOrDefault(map, Integer.MAX_VALUE);
    }

    /** Returns whether {@link #step} has work. */
    public boolean pending() {
        return requested || !order.isEmpty();
    }

    /** Called for each change of a segment's count that a page causes. */
    void changed(BlockMap map, int page, long at, int encodedBytes, int change) {
        if (!order.isEmpty() && isVisited(map, page)) {
            count(at, encodedBytes, change);
        }
    }

    private void count(long at, int encodedBytes, int change) {
        if (at != 0) {
            live[device.segments.of(at)] += change;
            saved[device.segments.of(at)] += (long) change * Segments.saving(encodedBytes);
        }
    }

    /** Visits a page. Returns true if that has corrected the segments' counts. */
    public boolean step() {
        if (requested) {
            begin();
        }
        if (!order.isEmpty()) {
            visitNext(order.getFirst());
        }
        if (pending()) {
            return false;
        }
        device.segments.recounted(live, saved);
        return true;
    }

    private void begin() {
        requested = false;
        live = new int[device.segments.planned()];
        saved = new long[live.length];
        order.clear();
        unvisited.clear();
        order.addAll(device.dropped);
        device.mirrors.values().forEach(mirror -> order.addAll(mirror.versions.maps()));
        order.forEach(map -> unvisited.put(map, 0));
    }

    private void visitNext(BlockMap map) {
        int number = map.nextPage(unvisited.getOrDefault(map, 0), map.pages());
        if (number == map.pages()) {
            unvisited.remove(order.removeFirst());
            return;
        }
        map.prefetch(number + PREFETCH_PAGES);
        EntryPage cached = map.cached(number) instanceof EntryPage entries ? entries : null;
        MapPage borrowed = cached == null ? map.borrow(number).orElse(null) : null;
        // A page that cannot be borrowed must be marked lost before its blocks may be freed.
        EntryPage page = cached != null ? cached : borrowed != null ? borrowed : map.page(number);
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            count(page.at(i), page.encodedBytes(i), 1);
        }
        if (borrowed != null) {
            map.giveBack(borrowed);
        }
        unvisited.put(map, number + 1);
    }
}
