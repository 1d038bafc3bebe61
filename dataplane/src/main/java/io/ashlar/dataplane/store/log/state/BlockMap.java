package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.MapRuns;
import io.ashlar.dataplane.store.log.format.Owner;
import io.ashlar.dataplane.store.log.format.PageList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.function.LongUnaryOperator;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Maps each block of a mirror to its log offset, its checksum, and the sequence number (seq) of the
 * change that wrote it.
 *
 * <p>The map is divided into pages of 256 blocks. A page whose blocks were never written takes no
 * memory, and nor does one in a {@link MapRuns zero run}. Pages that a checkpoint has stored are
 * loaded on demand, and can be evicted while they are clean. An evicted page of current versions
 * may stay in memory as a {@link LocationPage}. Only the device thread may use a map, except for
 * {@link #peek} and {@link #locations}.
 */
public final class BlockMap {

    /**
     * The most changed blocks that are stored as a delta. A page with more is stored in full,
     * because one full copy loads faster than a copy and a delta.
     */
    private static final int MAX_DELTA_BLOCKS = 32;

    /**
     * The most blocks that are stored as a delta if the page has no full copy. This limit is
     * higher, because loading such a page takes only one read.
     */
    private static final int MAX_BLOCKS_WITHOUT_BASE = 128;

    /** How many pages ahead a scan prefetches. */
    private static final int PREFETCH_PAGES = 16;

    /** The maximum number of disk reads in one step of a scan. */
    private static final int MAX_FETCHES = 16;

    private final Owner owner;
    private final int layer;
    private final Device device;
    private final Segments segments;
    private final DeviceFile log;
    private final @Nullable CachedBytes cached;
    private final MapPageCache cache;
    private final MapSeqLock stamp;
    private final LongUnaryOperator highestSeq;
    private final LoadedPages pages;
    private final MapIndex index;
    private final MapPage empty;
    private final Map<BlockMap, BitSet> coalescible;
    private MapRuns runs = MapRuns.NONE;
    private int used;

    /** The number of dirty pages in each index part that has any. */
    private final Map<Integer, Integer> dirtyByPart = new HashMap<>();

    /** The pages that have been in memory since the device was opened. */
    private final BitSet counted = new BitSet();

    /** The live blocks in the {@link #counted} pages. */
    private long countedBlocks;

    /** What compression saves of those blocks. */
    private long savedBytes;

    /** The counts that follow the changes of this mirror's maps. */
    private VersionCounts counts = new VersionCounts();

    /**
     * Creates a map in which every block is a hole.
     *
     * @param layer 0 for the map of current versions, or the number of a layer of old versions; see
     *     {@link SnapshotVersions}
     * @param highestSeq a function that returns an upper bound for a block's seq; it is used when
     *     the block's map page is damaged
     */
    public BlockMap(
            Owner owner,
            int layer,
            long extentBlocks,
            Device device,
            LongUnaryOperator highestSeq) {
        this.owner = owner;
        this.layer = layer;
        this.device = device;
        this.segments = device.segments;
        this.log = device.log;
        this.cached = device.cached;
        this.cache = device.cache;
        this.stamp = device.stamp;
        this.coalescible = device.coalescible;
        this.empty = new MapPage(this, -1, cache.holes());
        this.highestSeq = highestSeq;
        int count = pages(extentBlocks);
        this.pages = new LoadedPages(count);
        this.index = new MapIndex(pages, device);
    }

    private static int pages(long extentBlocks) {
        return Math.toIntExact(Math.ceilDiv(extentBlocks, Blocks.PER_PAGE));
    }

    public Owner owner() {
        return owner;
    }

    /** Returns 0 for the mirror's current map, or the number of a layer of old versions. */
    public int layer() {
        return layer;
    }

    /** Returns the index that locates this map's pages in the log. */
    public MapIndex index() {
        return index;
    }

    public int pages() {
        return pages.count();
    }

    /** Returns the number of map pages that exist. Zero runs have none. */
    public int used() {
        return used + index.uncountedPages();
    }

    /** Returns the shared page without entries. It must not be modified. */
    public MapPage empty() {
        return empty;
    }

    /** Extends the map with holes. Does nothing if it is already large enough. */
    void grow(long extentBlocks) {
        int count = Math.max(pages(), pages(extentBlocks));
        stamp.beginWrite();
        pages.grow(count);
        index.grow(count);
        stamp.endWrite();
    }

    /** Returns a page for reading, and loads it from the log if necessary. */
    public MapPage page(int number) {
        if (pages.get(number) instanceof MapPage page) {
            page.touch();
            return page;
        }
        StoredPage stored = toLoad(number);
        return stored == null ? implied(number) : keep(load(number, stored));
    }

    /** Returns what must be read to get a whole page, or null if there is nothing. */
    private @Nullable StoredPage toLoad(int number) {
        return switch (pages.get(number)) {
            case null -> index.get(number);
            case MapPage _ -> null;
            case ReferencePage page -> page.reference();
            case LocationPage page -> {
                StoredPage stored = index.get(number);
                yield stored != null && page.hasChanges() ? stored.withoutChanges() : stored;
            }
        };
    }

    /** Adds the changes that are in memory to what {@link #toLoad} has named. */
    private void addChanges(MapPage page) {
        if (pages.get(page.number()) instanceof LocationPage located && located.hasChanges()) {
            page.apply(located.changes());
        }
    }

    /** Returns the entries of a page for which no map page exists. */
    private MapPage implied(int number) {
        MapRuns.Run run = runs.at(number);
        return run == null
                ? empty
                : new MapPage(this, number, cache.holes(), run.kind(), run.seq());
    }

    /**
     * Returns the first map page that exists in {@code [from, end)}, or the end. Only such pages
     * can have data.
     */
    public int nextPage(int from, int end) {
        for (int first = from; first < end; first = MapIndex.endOfPart(first)) {
            int limit = Math.min(end, MapIndex.endOfPart(first));
            int found = index.next(first, pages.next(first, limit));
            if (found < limit) {
                return found;
            }
        }
        return end;
    }

    /** Returns the numbers of the map pages that exist in a range. */
    public IntStream existing(LogRecord.Pages range) {
        int end = range.end();
        return IntStream.iterate(
                nextPage(range.first(), end), n -> n < end, n -> nextPage(n + 1, end));
    }

    /** Like {@link #nextPage}, but also stops at a zero run. */
    int nextWithEntries(int from, int end) {
        return nextPage(from, runs.next(from, end, 0));
    }

    /**
     * Returns up to which page, at most {@code end}, no map page exists and all blocks have the
     * same entry. That is {@code from} if it has a map page.
     */
    public int uniformUntil(int from, int end) {
        MapRuns.Run run = runs.at(from);
        return run == null ? nextWithEntries(from, end) : nextPage(from, Math.min(end, run.end()));
    }

    public MapRuns runs() {
        return runs;
    }

    void runs(MapRuns now) {
        stamp.beginWrite();
        runs = now;
        stamp.endWrite();
    }

    /** Starts reading a page into the kernel's page cache, without waiting. */
    public void prefetch(int number) {
        if (cached != null && number < pages()) {
            for (LogRange range : rangesToLoad(number)) {
                boolean _ = range.prefetch(cached);
            }
        }
    }

    private List<LogRange> rangesToLoad(int number) {
        StoredPage stored = toLoad(number);
        return stored == null ? List.of() : stored.ranges();
    }

    /** Returns the log range of a page's index part, if that is not in memory. Does no I/O. */
    public List<LogRange> indexToLoad(int number) {
        return index.rangesToLoad(number);
    }

    /**
     * Returns the log ranges for which loading a page would wait for the disk. Loads the page's
     * index part if necessary.
     */
    public List<LogRange> uncachedRanges(int number) {
        List<LogRange> ranges = rangesToLoad(number);
        CachedBytes pageCache = cached;
        return pageCache == null || ranges.isEmpty()
                ? ranges
                : ranges.stream().filter(range -> !range.isCached(pageCache)).toList();
    }

    /** Returns a page if all of it is in memory. */
    public @Nullable MapPage loaded(int number) {
        return pages.get(number) instanceof MapPage page ? page : null;
    }

    /**
     * Returns a page if only its locations are in memory. Other threads must validate the result
     * with {@link MapSeqLock}.
     */
    public @Nullable LocationPage locations(int number) {
        if (pages.get(number) instanceof LocationPage page) {
            page.touch();
            return page;
        }
        return null;
    }

    /** Returns a page if it is in memory in either form. */
    public @Nullable CachedPage cached(int number) {
        return pages.get(number);
    }

    /** Like {@link #cached(int)}, for the pages in {@code [from, end)}. */
    public List<CachedPage> cached(int from, int end) {
        List<CachedPage> found = new ArrayList<>();
        for (int n = pages.next(from, end); n < end; n = pages.next(n + 1, end)) {
            found.add(Objects.requireNonNull(pages.get(n)));
        }
        return found;
    }

    /** Returns whether the locations of a page are enough to put this many blocks with data. */
    public boolean locationsSuffice(int number, int blocks) {
        return pages.get(number) instanceof LocationPage page
                && page.hasRoom(blocks)
                && (!counts.hasSnapshots() || page.hasSeqBounds());
    }

    SnapshotIntervals intervals() {
        return counts.intervals();
    }

    /** Returns whether a map page or a zero run covers a page. */
    boolean hasEntries(int number) {
        return nextWithEntries(number, number + 1) == number;
    }

    /** Returns a page's reference, if it has no other changes. */
    @Nullable StoredPage reference(int number) {
        CachedPage page = pages.get(number);
        StoredPage stored =
                page instanceof ReferencePage changed
                        ? changed.reference()
                        : page != null && page.dirty() ? null : index.get(number);
        return stored != null && stored.isReference() ? stored : null;
    }

    /** Adds the current version of a block to this layer, with a reference that selects it. */
    void putReference(LocationPage current, int block, StoredPage reference) {
        int number = current.number();
        if (!hasEntries(number)) {
            count(1);
            counted.set(number);
        }
        if (counted.get(number)) {
            countedBlocks += Long.signum(current.at(block));
            savedBytes += current.savedBytes(block);
        }
        countLive(number, current.at(block), current.encodedBytes(block), 1);
        unload(number);
        if (pages.get(number) instanceof ReferencePage page) {
            page.reference(reference);
        } else {
            ReferencePage page = new ReferencePage(this, number, reference);
            replace(number, page);
            cache.change(page);
        }
    }

    /** Returns whether a page is known to have no entries. Does no I/O. */
    boolean isAbsent(int number) {
        return pages.get(number) == null && index.isAbsent(number) && runs.at(number) == null;
    }

    /**
     * Returns a block's page if that needs no I/O. Any thread may call this, but must validate the
     * result with {@link MapSeqLock}.
     */
    public Optional<MapPage> peek(long block) {
        int number = (int) (block / Blocks.PER_PAGE);
        if (number >= pages.count()) {
            return Optional.empty(); // the map is growing concurrently
        }
        CachedPage cached = pages.get(number);
        if (cached instanceof MapPage page) {
            page.touch();
            return Optional.of(page);
        }
        return cached == null && index.isAbsent(number)
                ? Optional.of(implied(number))
                : Optional.empty();
    }

    /** Like {@link #peek}, but returns the location of a page whose stored form is needed. */
    @Nullable StoredPage peekUnloaded(int number) {
        CachedPage page = pages.get(number);
        boolean stored = page == null || (page instanceof LocationPage && !page.dirty());
        return number < pages.count() && stored ? index.peek(number) : null;
    }

    /** Caches a copy of the stored content of a page that is not in memory. */
    void install(MapPage fetched) {
        MapPage page = cache.create(this, fetched.number());
        page.words().copyFrom(fetched.words());
        keep(page);
    }

    /** Returns the page that contains a block, for reading. */
    public MapPage pageOf(long block) {
        return page((int) (block / Blocks.PER_PAGE));
    }

    public static int indexOf(long block) {
        return (int) (block % Blocks.PER_PAGE);
    }

    /**
     * Returns the live blocks in the pages that have been loaded or created since the device was
     * opened.
     */
    long countedBlocks() {
        return countedBlocks;
    }

    /** Returns what compression saves of the {@link #countedBlocks}. */
    long savedBytes() {
        return savedBytes;
    }

    /** Returns the number of the other pages. How many live blocks they have is not stored. */
    int unloadedPages() {
        return Math.max(0, used() - counted.cardinality());
    }

    /** Makes this map update the counts of its mirror. */
    void countIn(VersionCounts mirror) {
        counts = mirror;
    }

    /**
     * Returns a page without adding it to the cache; empty if it has no entries or cannot be read.
     * The caller must {@link #giveBack} the page before the map is used again.
     */
    Optional<MapPage> borrow(int number) {
        MapPage loaded = loaded(number);
        StoredPage stored = toLoad(number);
        if (stored == null) {
            return Optional.of(loaded != null ? loaded : implied(number))
                    .filter(page -> page != empty);
        }
        MapPage page = cache.createUncached(this, number);
        if (!readable(stored, page)) {
            cache.release(page);
            return Optional.empty();
        }
        addChanges(page);
        countOnce(page);
        return Optional.of(page);
    }

    /** The error is left to the first request or scrub that needs the page. */
    private boolean readable(StoredPage stored, MapPage page) {
        try {
            return stored.read(log, page);
        } catch (IOException _) {
            return false;
        }
    }

    /** Frees a page from {@link #borrow}, unless it is in the cache. */
    void giveBack(MapPage page) {
        if (pages.get(page.number()) != page && !page.isOfRun()) {
            cache.release(page);
        }
    }

    private void countOnce(MapPage page) {
        if (!counted.get(page.number())) {
            counted.set(page.number());
            for (int i = 0; i < Blocks.PER_PAGE; i++) {
                countedBlocks += page.at(i) == 0 ? 0 : 1;
                savedBytes += page.savedBytes(i);
            }
        }
    }

    private MapPage keep(MapPage page) {
        countOnce(page);
        CachedPage before = pages.get(page.number());
        replace(page.number(), page);
        if (before != null) {
            if (before.dirty()) {
                cache.change(page);
                page.pending(before.pending());
            }
            if (before instanceof LocationPage located && !located.hasRoom(1)) {
                page.storeWhole(); // so that its locations can take changes again
            }
            cache.remove(before);
        }
        return page;
    }

    /** Afterwards the memory of the previous form may be reused for another page. */
    private void replace(int number, @Nullable CachedPage page) {
        stamp.beginWrite();
        if (page == null) {
            pages.remove(number);
        } else {
            pages.put(page);
        }
        stamp.endWrite();
    }

    /** Loads only the locations of a stored page, unless it is in memory or they do not fit. */
    public void loadLocations(int number) {
        MapPage page = pages.get(number) == null ? borrow(number).orElse(null) : null;
        if (page != null && !page.isOfRun()) {
            keepLocations(page, /* mayEvict= */ false);
            giveBack(page);
        }
    }

    /** Called when the cache has evicted the locations of a page. */
    void forget(LocationPage page) {
        replace(page.number(), null);
    }

    private MapPage load(int number, StoredPage stored) {
        cache.fetched();
        cache.missed();
        MapPage page = cache.create(this, number);
        try {
            if (stored.read(log, page)) {
                addChanges(page);
            } else {
                salvage(page, stored);
            }
            return page;
        } catch (IOException e) {
            cache.remove(page);
            throw new UncheckedIOException("cannot read block map page " + number, e);
        }
    }

    /**
     * Fills a damaged page from its delta and from its locations in memory, and marks the other
     * blocks lost. Lost blocks always count as changed, so a resync or repair restores them.
     */
    private void salvage(MapPage page, StoredPage stored) throws IOException {
        int number = page.number();
        IntStream entries =
                stored.isReference()
                        ? stored.selected().indexes()
                        : IntStream.range(0, Blocks.PER_PAGE);
        long bound = stored.isReference() ? stored.newest() : StoredPage.ANY;
        for (int i : entries.toArray()) {
            long seq = Math.min(bound, highestSeq.applyAsLong((long) number * Blocks.PER_PAGE + i));
            page.put(i, BlockEntry.LOST, seq, 0, MapPage.UNSURE, 0);
        }
        stored.readChanges(device.readable, page);
        addChanges(page);
        if (pages.get(number) instanceof LocationPage located) {
            new PageSalvage(device.readable, segments, located)
                    .restore(page, counts.hasSnapshots());
        }
        if (IntStream.range(0, Blocks.PER_PAGE).anyMatch(page::unsure)) {
            device.recount.request(this, number);
            device.damage.suspect(new MirrorId(owner.mirror()), number);
        }
        counts.reset();
        cache.change(page);
        page.storeWhole();
    }

    /** Sets the entries of a range, except where a map page exists. */
    public void put(MapRuns.Run run) {
        runs(runs.with(run));
    }

    /** Sets a block's entry, and updates the segments' counts of live blocks. */
    public void put(long block, byte kind, long seq, long at, int checksum) {
        put(block, kind, seq, at, checksum, 0);
    }

    /** Like {@link #put(long, byte, long, long, int)}, for a version that may be encoded. */
    void put(long block, BlockEntry entry, long at) {
        put(block, entry.kind(), entry.seq(), at, entry.checksum(), entry.encodedBytes());
    }

    private void put(long block, byte kind, long seq, long at, int checksum, int encodedBytes) {
        int number = (int) (block / Blocks.PER_PAGE);
        boolean located =
                kind == BlockEntry.DATA
                        && locationsSuffice(number, 1)
                        && LocationPage.canHold(seq, at, encodedBytes);
        EntryPage page = located ? Objects.requireNonNull(locations(number)) : page(number);
        if (page == empty && kind == BlockEntry.HOLE && seq == 0) {
            return; // a resync has copied a block that was never written
        }
        if (page instanceof MapPage implied && (implied == empty || implied.isOfRun())) {
            page = create(number, implied);
        }
        int index = indexOf(block);
        if (kind != BlockEntry.DATA && seq > 0 && index == Blocks.PER_PAGE - 1) {
            markCoalescible(page.number() / MapIndex.PAGES);
        }
        cache.change(page);
        if (layer == 0) {
            counts.replacing(page, index, seq, at);
        }
        countedBlocks += Long.signum(at) - Long.signum(page.at(index));
        savedBytes += Segments.saving(encodedBytes) - page.savedBytes(index);
        countLive(number, page.at(index), page.encodedBytes(index), -1);
        stamp.beginWrite();
        page.put(index, kind, seq, at, checksum, encodedBytes);
        stamp.endWrite();
        countLive(number, at, encodedBytes, 1);
    }

    private void countLive(int page, long at, int encodedBytes, int change) {
        segments.count(at, encodedBytes, change);
        device.recount.changed(this, page, at, encodedBytes, change);
    }

    private MapPage create(int number, MapPage implied) {
        MapPage page = cache.create(this, number);
        for (int i = 0; implied.isOfRun() && i < Blocks.PER_PAGE; i++) {
            page.put(i, implied.kind(i), implied.seq(i), 0, 0, 0);
        }
        count(1);
        return keep(page);
    }

    private void markCoalescible(int part) {
        coalescible.computeIfAbsent(this, _ -> new BitSet()).set(part);
    }

    /**
     * Returns the longest zero run from a page on, up to {@code end}, that has the same entries as
     * the map. It caches no page.
     */
    public Optional<MapRuns.Run> findRun(int first, int end) {
        return asRun(first)
                .map(run -> {
                    IntStream.range(first + 1, end).forEach(this::prefetch);
                    int next = first + 1;
                    while (next < end
                            && asRun(next).filter(run.over(first, next)::joins).isPresent()) {
                        next++;
                    }
                    return run.over(first, next);
                });
    }

    private Optional<MapRuns.Run> asRun(int number) {
        Optional<MapPage> page = borrow(number);
        Optional<MapRuns.Run> run = page.flatMap(MapPage::asRun);
        page.ifPresent(this::giveBack);
        return run;
    }

    /** Replaces map pages with the result of {@link #findRun}. */
    void coalesce(MapRuns.Run run) {
        put(run); // first, so that concurrent readers always find the entries
        existing(new LogRecord.Pages(run.first(), run.end())).forEach(this::remove);
    }

    void countDirty(int number, int change) {
        dirtyByPart.merge(number / MapIndex.PAGES, change, (a, b) -> a + b == 0 ? null : a + b);
    }

    private void count(int change) {
        used += change;
        segments.countMapPages(change);
    }

    /** Makes the next checkpoint store the page in full. */
    public void markForRewrite(int number) {
        MapPage page = page(number);
        cache.change(page);
        page.storeWhole();
    }

    /** Makes the next checkpoint store the page's delta again. */
    public void markChangesForRewrite(int number) {
        cache.change(
                pages.get(number) instanceof LocationPage page && page.hasChanges()
                        ? page
                        : page(number));
    }

    /** Returns whether storing a delta against the page's last full copy is enough. */
    public boolean changesSuffice(MapPage page) {
        StoredPage stored = own(page.number());
        if (page.whole()) {
            return false;
        }
        if (stored != null && stored.at() != 0) {
            return page.changed() <= MAX_DELTA_BLOCKS;
        }
        // Pages of old versions can be sparse, so they may consist of a delta alone. The current
        // map must not have such pages, because earlier releases cannot read them.
        return layer > 0
                && (stored == null || stored.changed() > 0)
                && page.changed() <= MAX_BLOCKS_WITHOUT_BASE;
    }

    /** Returns a page's stored form, unless that is a reference to another page. */
    private @Nullable StoredPage own(int number) {
        StoredPage stored = index.get(number);
        return stored == null || stored.isReference() ? null : stored;
    }

    /** Moves a reference into the index, which is all that is stored of it. */
    public void store(ReferencePage page) {
        index.put(page.number(), page.reference());
        cache.stored(page);
        replace(page.number(), null);
    }

    /** Records that the page's current content was stored in full at this offset. */
    public void storedWhole(MapPage page, long at, int checksum) {
        index.put(page.number(), StoredPage.whole(at, checksum, page.newest()));
        page.forgetChanges();
        cache.stored(page);
    }

    /** Records that the page's current delta was stored at this offset. */
    public void storedChanges(EntryPage page, long at, int checksum) {
        StoredPage stored = own(page.number());
        StoredPage base = stored == null ? StoredPage.NOTHING : stored;
        index.put(page.number(), base.with(at, page.changed(), checksum, page.newest()));
        cache.stored(page);
    }

    /** Initializes the map from a checkpoint root, which already accounts for its space. */
    public void restore(MapRoot.MirrorImage image) {
        restore(image.index());
        for (PageList.Page page : image.pages()) {
            StoredPage stored = StoredPage.whole(page.at(), page.checksum(), StoredPage.ANY);
            index.put(page.number(), stored);
            count(1);
        }
    }

    /** Initializes the map from the index parts in a checkpoint root. */
    public void restore(List<MapRoot.IndexPart> parts) {
        for (MapRoot.IndexPart part : parts) {
            index.restore(part);
            used += part.pages();
            if (part.pages() >= MapIndex.PAGES / 2) {
                markCoalescible(part.number());
            }
        }
    }

    /** Evicts a clean page ahead of its turn. It must not have been stored since it was loaded. */
    void unload(int number) {
        MapPage page = loaded(number);
        if (page != null && !page.dirty()) {
            keepLocations(page, /* mayEvict= */ false);
            cache.remove(page);
        }
    }

    /** Evicts a page unless it is dirty. Returns whether the page is now out of memory. */
    public boolean evict(MapPage page) {
        if (pages.get(page.number()) != page) {
            return true; // already removed
        }
        if (page.dirty()) {
            return false;
        }
        keepLocations(page, /* mayEvict= */ true);
        cache.release(page);
        return true;
    }

    /**
     * Only snapshots read the layers, and they need the seqs. A page in memory keeps its index part
     * there too, which would take more memory than a few locations.
     */
    private void keepLocations(MapPage page, boolean mayEvict) {
        boolean kept = layer == 0 && index.isDense(page.number());
        replace(page.number(), kept ? cache.locations().add(page, mayEvict) : null);
    }

    /**
     * Adds the blocks with a seq above {@code after} to {@code changed}. Starts at page {@code
     * from}, visits at most {@code count} pages, and returns the page at which to continue.
     */
    public int changedAfter(long after, int from, int count, BlockSet changed) {
        return scanChanged(
                after,
                from,
                pages(),
                count,
                number -> {
                    MapPage page = page(number);
                    if (!page.isOfRun() || page.seq(0) <= after) {
                        changed.addPage(number, page.changedAfter(after));
                        return number + 1;
                    }
                    int end = uniformUntil(number, pages());
                    changed.add(
                            new BlockRange(
                                    (long) number * Blocks.PER_PAGE,
                                    Math.multiplyExact(end - number, Blocks.PER_PAGE)));
                    return end;
                });
    }

    /**
     * Visits the pages in {@code [from, end)} that may hold a seq above {@code after}. Visits at
     * most {@code count} pages, and returns the page at which to continue.
     */
    public int forEachChanged(
            long after, int from, int end, int count, ObjIntConsumer<MapPage> visitor) {
        return scanChanged(
                after,
                from,
                end,
                count,
                number -> {
                    visitor.accept(page(number), number);
                    return number + 1;
                });
    }

    /**
     * The visitor gets a page's number, and returns that of the first page that it has not covered.
     */
    private int scanChanged(long after, int from, int end, int count, IntUnaryOperator visitor) {
        int next = from;
        for (Step step = new Step(count);
                next < end && step.mayContinue(next);
                next = skipUnchanged(next, end, after)) {
            int later = next + PREFETCH_PAGES;
            if (later < end && index.mayHold(later, after)) {
                prefetch(later);
            }
            if (mayHold(next, after)) {
                next = visitor.applyAsInt(next);
                step.left--;
            } else {
                next++;
            }
        }
        return next;
    }

    /** Skips the index parts from a page on that hold no seq above {@code after}. Does no I/O. */
    int skipUnchanged(int from, int end, long after) {
        int next = from;
        while (next < Math.min(end, pages())
                && !dirtyByPart.containsKey(next / MapIndex.PAGES)
                && !index.partMayHold(next / MapIndex.PAGES, after)) {
            next = MapIndex.endOfPart(next);
        }
        return runs.next(from, Math.min(next, end), after);
    }

    /**
     * Returns whether a page may hold a seq above {@code after}. The index records each page's
     * highest seq, but is out of date for a dirty page.
     */
    private boolean mayHold(int number, long after) {
        CachedPage page = pages.get(number);
        return (page != null && page.dirty()) || holdsChange(number, after);
    }

    /**
     * Returns whether a page has a seq above {@code after} or a lost block. Does not load the page.
     */
    boolean holdsChange(int number, long after) {
        CachedPage page = pages.get(number);
        return (page != null && page.dirty())
                ? page.newest() > after
                : index.mayHold(number, after) || runs.next(number, number + 1, after) == number;
    }

    /**
     * Returns an upper bound for the seqs in a map page, or 0 if it does not exist. Does not load
     * the page.
     */
    public long newest(int number) {
        CachedPage page = pages.get(number);
        if (page != null && page.dirty()) {
            return page.newest();
        }
        StoredPage stored = index.get(number);
        return stored == null ? 0 : stored.newest();
    }

    /**
     * Limits the number of pages and disk reads in one step of a scan, because other requests wait
     * while the step runs.
     */
    private final class Step {

        private final long fetches = cache.fetches() + MAX_FETCHES;
        private int left;

        Step(int pages) {
            this.left = pages;
        }

        boolean mayContinue(int next) {
            return next < pages() && left > 0 && cache.fetches() < fetches;
        }
    }

    /**
     * Frees the blocks of a dropped mirror, in up to {@code count} pages starting at {@code from}.
     * Returns the page at which to continue.
     */
    public int clear(int from, int count) {
        int next = nextPage(from, pages());
        for (Step step = new Step(count); step.mayContinue(next); step.left--) {
            prefetch(next + PREFETCH_PAGES);
            clear(page(next));
            next = nextPage(next + 1, pages());
        }
        if (next == pages()) {
            index.clear();
            coalescible.remove(this);
        }
        return next;
    }

    private void clear(MapPage page) {
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            countLive(page.number(), page.at(i), page.encodedBytes(i), -1);
        }
        remove(page.number());
    }

    /** Removes all entries of the pages in {@code [first, end)}, none of which may have data. */
    void erase(int first, int end) {
        if (runs.next(first, end, 0) < end) {
            runs(runs.without(first, end));
        }
        existing(new LogRecord.Pages(first, end)).forEach(this::remove);
    }

    /** Removes a map page that has no live blocks from memory and from the index. */
    private void remove(int number) {
        CachedPage page = pages.get(number);
        StoredPage _ = index.get(number); // loading the index part takes the lock too
        counted.clear(number);
        stamp.beginWrite();
        pages.remove(number);
        index.remove(number);
        stamp.endWrite();
        if (page != null) {
            cache.remove(page);
        }
        count(-1);
    }
}
