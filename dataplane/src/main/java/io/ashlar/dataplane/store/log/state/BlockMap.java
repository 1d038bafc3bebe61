package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.Owner;
import io.ashlar.dataplane.store.log.format.PageList;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Where each block of a mirror is, and the seq of the change that it holds. Pages that were never
 * touched take no memory; pages that a checkpoint stored are loaded when they are first needed, and
 * may be let go again while they do not differ from what is stored.
 */
public final class BlockMap {

    /** With more than so many changed blocks a page is stored whole: it is read sooner then. */
    private static final int MAX_DELTA_BLOCKS = 32;

    /** The same while it was never stored whole: then they are all there is to read. */
    private static final int MAX_BLOCKS_WITHOUT_BASE = 128;

    /** Who goes through all pages has the disk fetch so many before they are looked at. */
    private static final int PREFETCH_PAGES = 16;

    /** Pages read in one step of that. */
    private static final int MAX_FETCHES = 16;

    private final Owner owner;
    private final int layer;
    private final Segments segments;
    private final DeviceFile log;
    private final @Nullable CachedBytes cached;
    private final MapPageCache cache;
    private final MapSeqLock stamp;
    private final LongUnaryOperator highestSeq;
    private final LoadedPages pages;
    private final MapIndex index;
    private final MapPage empty;
    private int used;

    /**
     * All holes.
     *
     * @param layer 0 for what blocks hold now, see {@link SnapshotVersions}
     * @param highestSeq asked for blocks whose page is found damaged: what their seq may have been
     */
    public BlockMap(
            Owner owner,
            int layer,
            long extentBlocks,
            Device device,
            LongUnaryOperator highestSeq) {
        this.owner = owner;
        this.layer = layer;
        this.segments = device.segments;
        this.log = device.log;
        this.cached = device.cached;
        this.cache = device.cache;
        this.stamp = device.stamp;
        this.empty = new MapPage(this, -1, cache.holes());
        this.highestSeq = highestSeq;
        int count = pages(extentBlocks);
        this.pages = new LoadedPages(count);
        this.index = new MapIndex(count, device);
    }

    private static int pages(long extentBlocks) {
        return Math.toIntExact(Math.ceilDiv(extentBlocks, Blocks.PER_PAGE));
    }

    /** Whose map it is. */
    public Owner owner() {
        return owner;
    }

    /** Which of the owner's maps it is. */
    public int layer() {
        return layer;
    }

    /** Where its pages are stored. */
    public MapIndex index() {
        return index;
    }

    public int pages() {
        return pages.count();
    }

    /** How many of them say anything, or did. */
    public int used() {
        return used + index.uncountedPages();
    }

    /** Says nothing of any block. Not to be changed. */
    public MapPage empty() {
        return empty;
    }

    /** Holes behind what there is; nothing if there is as much already. */
    void grow(long extentBlocks) {
        int count = Math.max(pages(), pages(extentBlocks));
        stamp.beginWrite();
        pages.grow(count);
        index.grow(count);
        stamp.endWrite();
    }

    /** For reading. */
    public MapPage page(int number) {
        MapPage page = pages.get(number);
        if (page != null) {
            return page;
        }
        StoredPage stored = index.get(number);
        return stored == null ? empty : keep(load(number, stored));
    }

    /** A page will be needed: has the disk fetch it meanwhile. */
    public void prefetch(int number) {
        if (cached != null && number < pages() && pages.get(number) == null) {
            StoredPage stored = index.get(number);
            if (stored != null) {
                stored.prefetch(cached);
            }
        }
    }

    /** A page if it is in memory. */
    public @Nullable MapPage loaded(int number) {
        return pages.get(number);
    }

    /** Whether a page says nothing of any block, as far as memory knows. */
    boolean isAbsent(int number) {
        return pages.get(number) == null && index.isAbsent(number);
    }

    /**
     * The page of a block if it is in memory or has no need to be; from any thread, which has to
     * ask {@link MapSeqLock} whether what it saw is true.
     */
    public Optional<MapPage> peek(long block) {
        int number = (int) (block / Blocks.PER_PAGE);
        if (number >= pages.count()) {
            return Optional.empty(); // it grows at this moment
        }
        MapPage page = pages.get(number);
        if (page != null) {
            return Optional.of(page);
        }
        return index.isAbsent(number) ? Optional.of(empty) : Optional.empty();
    }

    /** For reading: the page of a block. */
    public MapPage pageOf(long block) {
        return page((int) (block / Blocks.PER_PAGE));
    }

    public static int indexOf(long block) {
        return (int) (block % Blocks.PER_PAGE);
    }

    private MapPage keep(MapPage page) {
        stamp.beginWrite();
        pages.put(page);
        stamp.endWrite();
        return page;
    }

    /**
     * A damaged page is not guessed at: each of its blocks is lost, which always counts as changed,
     * so that a resync or repair brings it back.
     */
    private MapPage load(int number, StoredPage stored) {
        cache.fetched();
        MapPage page = cache.create(this, number);
        try {
            if (stored.read(log, page)) {
                return page;
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read block map page " + number, e);
        }
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            long seq = highestSeq.applyAsLong((long) number * Blocks.PER_PAGE + i);
            page.put(i, BlockEntry.LOST, seq, 0, MapPage.UNSURE);
        }
        cache.change(page);
        page.storeWhole();
        return page;
    }

    /** Points a block elsewhere and keeps the segments' counts of live blocks. */
    public void put(long block, byte kind, long seq, long at, int checksum) {
        MapPage page = pageOf(block);
        if (page == empty) {
            page = keep(cache.create(this, (int) (block / Blocks.PER_PAGE)));
            count(1);
        }
        int index = indexOf(block);
        cache.change(page);
        segments.count(page.at(index), -1);
        stamp.beginWrite();
        page.put(index, kind, seq, at, checksum);
        stamp.endWrite();
        segments.count(at, 1);
    }

    private void count(int change) {
        used += change;
        segments.countMapPages(change);
    }

    /** What is stored of a page is to be stored anew; all of it, not only what changed since. */
    public void markForRewrite(int number) {
        MapPage page = page(number);
        cache.change(page);
        page.storeWhole();
    }

    /** What changed of a page since it was stored whole is to be stored anew. */
    public void markChangesForRewrite(int number) {
        cache.change(page(number));
    }

    /** Whether it is enough to store what changed of a page since it was stored whole. */
    public boolean changesSuffice(MapPage page) {
        StoredPage stored = index.get(page.number());
        if (page.whole()) {
            return false;
        }
        if (stored != null && stored.at() != 0) {
            return page.changed() <= MAX_DELTA_BLOCKS;
        }
        // Old versions may be few and far between. Released software knows no such page.
        return layer > 0
                && (stored == null || stored.changed() > 0)
                && page.changed() <= MAX_BLOCKS_WITHOUT_BASE;
    }

    /** Notes where the page as it is now was stored whole. */
    public void storedWhole(MapPage page, long at, int checksum) {
        index.put(page.number(), StoredPage.whole(at, checksum, page.newest()));
        page.forgetChanges();
        cache.stored(page);
    }

    /** Notes where what changed of a page since then was stored. */
    public void storedChanges(MapPage page, long at, int checksum) {
        StoredPage stored = index.get(page.number());
        StoredPage base = stored == null ? StoredPage.NOTHING : stored;
        index.put(page.number(), base.with(at, page.changed(), checksum, page.newest()));
        cache.stored(page);
    }

    /** Begins with what a root names, whose space is counted there. */
    public void restore(MapRoot.MirrorImage image) {
        restore(image.index());
        for (PageList.Page page : image.pages()) {
            StoredPage stored = StoredPage.whole(page.at(), page.checksum(), StoredPage.ANY);
            index.put(page.number(), stored);
            count(1);
        }
    }

    /** The same of an index alone. */
    public void restore(List<MapRoot.IndexPart> parts) {
        for (MapRoot.IndexPart part : parts) {
            index.restore(part);
            used += part.pages();
        }
    }

    /** Lets a page go from memory if it can be loaded again; whether it is gone. */
    public boolean evict(MapPage page) {
        if (pages.get(page.number()) != page) {
            return true; // long since
        }
        if (page.dirty()) {
            return false;
        }
        stamp.beginWrite(); // its memory is another page's soon
        pages.remove(page.number());
        stamp.endWrite();
        cache.release(page);
        return true;
    }

    /**
     * Adds to {@code changed} which blocks hold a change above {@code after}, in the pages from
     * {@code from} on, of which at most {@code count} that have to be looked at; returns the next
     * page.
     */
    public int changedAfter(long after, int from, int count, BlockSet changed) {
        return forEachChanged(
                after,
                from,
                pages(),
                count,
                (page, number) -> changed.addPage(number, page.changedAfter(after)));
    }

    /**
     * Has {@code look} see the pages from {@code from} on, and before {@code end}, that may hold a
     * change above {@code after}, at most {@code count} of them; returns the next page.
     */
    public int forEachChanged(
            long after, int from, int end, int count, ObjIntConsumer<MapPage> visitor) {
        int next = from;
        for (Step step = new Step(count); next < end && step.mayContinue(next); next++) {
            int later = next + PREFETCH_PAGES;
            if (later < end && index.mayHold(later, after)) {
                prefetch(later);
            }
            if (mayHold(next, after)) {
                visitor.accept(page(next), next);
                step.left--;
            }
        }
        return next;
    }

    /** What is stored of a page tells, unless the page was changed since. */
    private boolean mayHold(int number, long after) {
        MapPage page = pages.get(number);
        return (page != null && page.dirty()) || index.mayHold(number, after);
    }

    /** Whether a page has a change above {@code after}, or a lost block; loads no page. */
    boolean holdsChange(int number, long after) {
        MapPage page = pages.get(number);
        return (page != null && page.dirty())
                ? page.newest() > after
                : index.mayHold(number, after);
    }

    /** Bounds how long others wait for who goes through all pages. */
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

    /** One kind a block, as block status says it; a lost block counts as data. */
    public byte[] kinds(BlockRange range) {
        byte[] kinds = new byte[range.count()];
        for (int at = 0; at < kinds.length; ) {
            int index = indexOf(range.first() + at);
            int count = Math.min(Blocks.PER_PAGE - index, kinds.length - at);
            MapPage page = pageOf(range.first() + at);
            if (page == empty) {
                Arrays.fill(kinds, at, at + count, page.reportedKind(0));
            } else {
                for (int i = 0; i < count; i++) {
                    kinds[at + i] = page.reportedKind(index + i);
                }
            }
            at += count;
        }
        return kinds;
    }

    /**
     * Gives up the blocks of up to {@code count} pages from {@code from}, for the mirror is
     * dropped; returns the next page.
     */
    public int clear(int from, int count) {
        int next = from;
        for (Step step = new Step(count); step.mayContinue(next); next++) {
            prefetch(next + PREFETCH_PAGES);
            MapPage page = page(next);
            if (page != empty) {
                clear(page);
                step.left--;
            }
        }
        if (next == pages()) {
            stamp.beginWrite();
            index.clear();
            stamp.endWrite();
        }
        return next;
    }

    private void clear(MapPage page) {
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            segments.count(page.at(i), -1);
        }
        remove(page);
    }

    /** Of a page that says nothing any more nothing is stored either. */
    void remove(MapPage page) {
        stamp.beginWrite();
        pages.remove(page.number());
        index.remove(page.number());
        stamp.endWrite();
        cache.release(page);
        count(-1);
    }
}
