package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.api.Internal;

/**
 * The memory for block map pages that the devices of a server share. Each open device adds its
 * share of page slots, and holds a {@link Quota} of them.
 *
 * <p>Only a device's own thread may evict its pages, so each device has its own CLOCK hand. To make
 * them act as one, all hands turn at the same rate: a device that has examined fewer of its slots
 * than the others catches up, and gives up the slots that are empty or were not used. Thread-safe.
 */
@Internal
public final class MapMemory {

    /** A device keeps a quarter of its share, because one that hangs returns no slots. */
    private static final int MIN_QUOTA_DIVISOR = 4;

    /** Giving up this many slots at once takes a few milliseconds. */
    private static final int MAX_STEP = 16 << 10;

    private PageSlab slab = new PageSlab(MapPage.MEMORY);
    private long slots;

    /** The slots in no quota. Negative after a device has left whose slots others still hold. */
    private volatile long free;

    /** The number of turns that a single hand over all slots would have made. */
    private volatile double turns;

    /** Adds a device with a share of this many pages. */
    synchronized Quota join(int share) {
        slots += share;
        return new Quota(share, slab);
    }

    private synchronized void leave(int share, int held) {
        slots -= share;
        free += held - share;
        if (slots == 0) {
            slab.close();
            slab = new PageSlab(MapPage.MEMORY);
        }
    }

    /** Takes as many free slots as possible within these bounds. */
    private synchronized int take(int min, int max) {
        int taken = Math.clamp(free, min, max);
        free -= taken;
        return taken;
    }

    private synchronized void advance(int examined) {
        turns += (double) examined / slots;
    }

    /** The slots of one device. Only the device thread uses it. */
    final class Quota {
        private final int share;
        private final PageSlab slab;
        private int limit;
        private double seenTurns = turns;

        /** How many slots the device's hand is behind the common one; negative if it is ahead. */
        private double lag;

        private Quota(int share, PageSlab slab) {
            this.share = share;
            this.slab = slab;
            this.limit = share;
        }

        PageSlab slab() {
            return slab;
        }

        /** Returns the number of pages that the device may cache. */
        int limit() {
            return limit;
        }

        /** Dirty pages never use borrowed slots, because recovery must hold them all again. */
        int dirtyLimit() {
            return Math.min(limit, share);
        }

        /** Takes free slots for this many pages, or returns those of a device that has left. */
        void resizeFor(int pages) {
            if (free < 0 ? limit > share : free > 0 && pages > limit) {
                limit += take(-Math.clamp(limit - share, 0, MAX_STEP), Math.max(0, pages - limit));
            }
        }

        /**
         * Counts the slots that the device has examined to make room for its own pages, and returns
         * how many more it must examine now, to give up those that it does not use.
         */
        int catchUp(int examined) {
            if (examined > 0) {
                advance(examined);
            }
            double now = turns;
            lag = Math.clamp(lag + (now - seenTurns) * limit - examined, -limit, limit);
            seenTurns = now;
            int due = Math.clamp((long) lag, 0, MAX_STEP);
            lag -= due;
            return Math.min(due, limit - Math.ceilDiv(share, MIN_QUOTA_DIVISOR));
        }

        /** Gives up slots that hold no page. */
        void release(int count) {
            if (count > 0) {
                limit += take(-count, -count);
            }
        }

        /** Removes the device, which must have freed its pages. */
        void leave() {
            MapMemory.this.leave(share, limit);
        }
    }
}
