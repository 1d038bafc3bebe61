package io.ashlar.dataplane.store.log.state;

/**
 * The memory for block map pages that the devices of a server share. Each open device adds its
 * share of page slots, and holds a {@link Quota} of them.
 *
 * <p>Only a device's own thread may evict its pages, so each device has its own CLOCK hand. To make
 * them act as one, all hands turn at the same rate: a device that has examined fewer of its slots
 * than the others catches up, and gives up the slots that are empty or were not used. Thread-safe.
 */
public final class MapMemory {

    /** A device keeps a quarter of its share, because a borrower may hang and return nothing. */
    private static final int MIN_QUOTA_DIVISOR = 4;

    /** A checkpoint is due when half of the slots are dirty, so a device asks for more before. */
    private static final int SLOTS_PER_DIRTY_PAGE = 3;

    /** Giving up this many slots at once takes a few milliseconds. */
    private static final int MAX_STEP = 16 << 10;

    private final LocationMemory locations;
    private PageSlab slab = new PageSlab(MapPage.MEMORY);
    private long slots;

    /** The slots in no quota. Negative after a device has left whose slots others still hold. */
    private volatile long free;

    /** The number of turns that a single hand over all slots would have made. */
    private volatile double turns;

    /** Creates a memory whose devices keep nothing of the pages that they evict. */
    public MapMemory() {
        this(0);
    }

    /** Creates a memory whose devices together keep up to this many bytes of locations. */
    public MapMemory(long locationBytes) {
        this.locations = new LocationMemory(locationBytes);
    }

    LocationMemory locations() {
        return locations;
    }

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

        /** Dirty pages never use borrowed slots, because recovery has only the share. */
        int dirtyLimit() {
            return Math.min(limit, share);
        }

        /** Returns the slots that keep a checkpoint from coming earlier than with a full share. */
        private int neededFor(int dirty) {
            return (int) Math.min(share, (long) SLOTS_PER_DIRTY_PAGE * dirty);
        }

        /** Takes free slots for these pages, or returns those of a device that has left. */
        void resizeFor(int loaded, int dirty) {
            int lacking = Math.max(0, Math.max(loaded, neededFor(dirty)) - limit);
            if (free < 0 ? limit > share : free > 0 && lacking > 0) {
                limit += take(-Math.clamp(limit - share, 0, MAX_STEP), lacking);
            }
        }

        /** Counts slots that the device has examined to make room for its own pages. */
        void examined(int slots) {
            if (slots > 0) {
                advance(slots);
                lag -= slots;
            }
        }

        /** A page that becomes dirty while slots are lacking advances the hand like a miss. */
        void dirtied(int dirty) {
            examined(neededFor(dirty) > limit ? SLOTS_PER_DIRTY_PAGE : 0);
        }

        /** Returns how many slots the device must examine now, to give up the unused ones. */
        int catchUp(int dirty) {
            double now = turns;
            lag = Math.clamp(lag + (now - seenTurns) * limit, -limit, limit);
            seenTurns = now;
            int due = Math.clamp((long) lag, 0, MAX_STEP);
            lag -= due;
            int kept = Math.max(Math.ceilDiv(share, MIN_QUOTA_DIVISOR), neededFor(dirty));
            return Math.clamp(limit - kept, 0, due);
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
