package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.ResyncSize;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Limits the memory that one server's coordinators use for lists of blocks (protocol.md, "Resync").
 * A list is measured in its non-empty pages. Thread-safe; callers poll and pass in the time.
 *
 * <p>A free permit goes to a preferred request first, then to the extent with the fewest copies,
 * then to the volume that holds the least, and then to the oldest request. A holder that makes no
 * progress stops counting against the limit, except for work between the same two devices. So a
 * hung disk holds up only its own work.
 */
public final class ListPermits {

    /**
     * Each use has its own limit, so that short or urgent work never waits for other work. A copy
     * is urgent while writes wait for it. A copy to a retiring mirror is awaited if the holder of
     * another permit may need that mirror to finish.
     */
    enum Use {
        LISTING(2),
        SHORT_COPY(30),
        LONG_COPY(30),
        URGENT_SHORT_COPY(30),
        URGENT_LONG_COPY(30),
        AWAITED_COPY(30),
        CHECK(30);

        /** The time without progress after which a holder counts as stalled. */
        private final long stallNanos;

        Use(int stallSeconds) {
            this.stallNanos = Duration.ofSeconds(stallSeconds).toNanos();
        }
    }

    /** The devices on which some work depends. */
    record Disks(DeviceId source, DeviceId target) {}

    /** What decides the order of requests; {@code copies} are those that the extent has now. */
    record Priority(boolean preferred, int copies) {}

    /** The limit for each use: six full extents of the default size. */
    private static final int MAX_PAGES = 6 << 14;

    private static final long RECHECK_NANOS = Duration.ofMillis(20).toNanos();

    /** With more requests than this, all are compared only for a few grants in each check. */
    private static final int LONG_QUEUE = 256;

    private static final int MAX_FULL_SEARCHES = 8;

    private static final Comparator<Permit> BY_PRIORITY =
            Comparator.comparing((Permit permit) -> !permit.priority.preferred())
                    .thenComparingInt(permit -> permit.priority.copies());

    private final Map<Use, Pool> pools = new EnumMap<>(Use.class);

    private final int maxPages;
    private final int negligiblePages;
    private long requests;

    /** Creates the permits of a server. */
    public ListPermits() {
        this(MAX_PAGES, ResyncSize.NEGLIGIBLE_PAGES);
    }

    /**
     * Creates permits with other limits.
     *
     * @param maxPages the limit for each use
     * @param negligiblePages the size of the longest list that needs no permit
     */
    public ListPermits(int maxPages, int negligiblePages) {
        this.maxPages = maxPages;
        this.negligiblePages = negligiblePages;
    }

    boolean neededFor(int pages) {
        return pages > negligiblePages;
    }

    synchronized Permit request(
            Use use, VolumeId volume, Disks disks, int pages, Priority priority) {
        Pool pool = pools.computeIfAbsent(use, Pool::new);
        Permit permit = new Permit(pool, volume, disks, pages, priority);
        pool.waiting.add(permit);
        pool.changed = true;
        return permit;
    }

    /** Returns the number of resyncs and retirement checks that wait for a permit. */
    public synchronized int waiting() {
        return pools.values().stream().mapToInt(pool -> pool.waiting.size()).sum();
    }

    private boolean fits(int used, Permit permit) {
        return used == 0 || used + permit.pages <= maxPages;
    }

    /** A request, which stays granted from its grant until it is released. */
    final class Permit {
        private final long number = requests++;
        private final Pool pool;
        private final VolumeId volume;
        private final Disks disks;
        private final Priority priority;
        private int pages;
        private long advancedAt;

        private Permit(Pool pool, VolumeId volume, Disks disks, int pages, Priority priority) {
            this.pool = pool;
            this.volume = volume;
            this.disks = disks;
            this.pages = pages;
            this.priority = priority;
        }

        boolean granted(long now) {
            synchronized (ListPermits.this) {
                pool.grant(now);
                return pool.holders.contains(this);
            }
        }

        /** Records progress, and the current size of the list. */
        void advanced(int pagesLeft, long now) {
            synchronized (ListPermits.this) {
                pages = pagesLeft;
                advancedAt = now;
            }
        }

        void release() {
            synchronized (ListPermits.this) {
                pool.waiting.remove(this);
                pool.changed |= pool.holders.remove(this);
            }
        }
    }

    private final class Pool {
        private final Use use;
        private final Set<Permit> waiting =
                new TreeSet<>(BY_PRIORITY.thenComparingLong(permit -> permit.number));
        private final Set<Permit> holders = new HashSet<>();
        private boolean changed;
        private long checkedAt;

        Pool(Use use) {
            this.use = use;
        }

        void grant(long now) {
            boolean atOnce = changed && waiting.size() <= LONG_QUEUE;
            if (waiting.isEmpty() || (!atOnce && now - checkedAt < RECHECK_NANOS)) {
                return;
            }
            changed = false;
            checkedAt = now;
            Usage usage = new Usage();
            holders.forEach(holder -> usage.add(holder, now));
            for (int grants = 0; usage.advancing < maxPages; grants++) {
                Optional<Permit> next =
                        usage.next(
                                waiting, grants < MAX_FULL_SEARCHES ? waiting.size() : LONG_QUEUE);
                if (next.isEmpty() || !fits(usage.advancing, next.get())) {
                    return;
                }
                Permit permit = next.get();
                waiting.remove(permit);
                holders.add(permit);
                permit.advancedAt = now;
                usage.add(permit, now);
            }
        }
    }

    /** The pages that the holders of a pool have. */
    private final class Usage {
        private final Map<VolumeId, Integer> byVolume = new HashMap<>();
        private final Map<Disks, Integer> byDisks = new HashMap<>();
        private int advancing;

        void add(Permit holder, long now) {
            byVolume.merge(holder.volume, holder.pages, Integer::sum);
            byDisks.merge(holder.disks, holder.pages, Integer::sum);
            advancing += now - holder.advancedAt < holder.pool.use.stallNanos ? holder.pages : 0;
        }

        Optional<Permit> next(Set<Permit> waiting, int candidates) {
            return waiting.stream()
                    .filter(permit -> fits(byDisks.getOrDefault(permit.disks, 0), permit))
                    .limit(candidates)
                    .min(
                            BY_PRIORITY.thenComparingInt(
                                    permit -> byVolume.getOrDefault(permit.volume, 0)));
        }
    }
}
