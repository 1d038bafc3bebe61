package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.MapRuns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Holds the snapshots of a mirror, and the old block versions that only those snapshots need. A
 * version is a block's entry in a block map, and has the sequence number (seq) of the change that
 * wrote it. A snapshot also has a seq, and for each block it sees the newest version that was
 * written at or before that seq.
 *
 * <p>Current versions are in the mirror's own block map, called the head. Old versions are in
 * additional, sparse block maps, called layers. When a change replaces a version that a snapshot
 * may need, that version moves to any layer that has no entry for the block yet. Layers therefore
 * do not correspond to snapshots, and their order has no meaning. The mirror needs as many layers
 * as the largest number of old versions of any one block. Exactly one map points to each live block
 * in the log.
 *
 * <p>Runs on the device thread, except for {@link #isReadable} and {@link #peekAsOf}.
 */
public final class SnapshotVersions {

    private static final Comparator<Cut> BY_POSITION = Comparator.comparing(Cut::at);

    /** The bits for a layer number when it is packed with a seq for sorting. */
    private static final int LAYER_BITS = 13;

    /** How many pages ahead a prune pass prefetches. */
    private static final int PREFETCH_PAGES = 16;

    /** The maximum number of disk reads in one prune step. */
    private static final int MAX_FETCHES = 16;

    /**
     * The maximum number of pages checked in one step. Even skipping a dirty page scans its blocks.
     */
    private static final int MAX_CHECKED = 1024;

    /** The value of {@link #passAfter} that selects every page. */
    private static final long EVERY_PAGE = -1;

    private static final long NO_PAGE = Long.MAX_VALUE;

    private final Device device;
    private final BlockMap head;
    private final SnapshotJournal journal;
    private final List<BlockMap> maps = new ArrayList<>();
    private final List<BlockMap> layers = new CopyOnWriteArrayList<>();
    private final VersionCounts counts = new VersionCounts();
    private List<Cut> cuts = List.of();

    /** The snapshots of which the maps hold every version. */
    private volatile List<Cut> readable = List.of();

    /** The seqs of the snapshot points, sorted. */
    private long[] snapshotSeqs = {};

    private long newest;
    private int reserved;

    /** The next page of the current prune pass. */
    private int pruneCursor;

    /** The current prune pass visits the pages with a change above this seq. */
    private long passAfter = NO_PAGE;

    /**
     * The value of {@code passAfter} for the next prune pass, which covers the snapshots that are
     * deleted during the current pass.
     */
    private long nextPassAfter = NO_PAGE;

    SnapshotVersions(Device device, BlockMap head) {
        this.device = device;
        this.head = head;
        this.journal = new SnapshotJournal(device, head, this);
        maps.add(head);
        head.countIn(counts);
    }

    VersionCounts counts() {
        return counts;
    }

    public SnapshotJournal journal() {
        return journal;
    }

    // ---- snapshots ----

    /** Returns the snapshot points in order of position. */
    public List<Cut> cuts() {
        return cuts;
    }

    /** Shows the snapshots to other threads, or hides them while a resync replaces versions. */
    public void publish(boolean complete) {
        List<Cut> now = complete ? cuts : List.of();
        if (!now.equals(readable)) {
            readable = now;
        }
    }

    /**
     * Returns whether {@link #peekAsOf} is valid for a snapshot. Any thread may call both, within
     * one read of the {@link MapSeqLock}.
     */
    public boolean isReadable(Cut cut) {
        return readable.contains(cut);
    }

    /**
     * Adds a snapshot, and deletes any earlier attempt with the same id.
     *
     * @param reservedPages the number of additional map pages to reserve for old versions
     */
    public void add(Cut cut, int reservedPages) {
        List<Cut> more = new ArrayList<>(cuts);
        more.removeIf(other -> other.snapshot().equals(cut.snapshot()));
        schedulePrune(more);
        more.add(cut);
        cuts(more);
        reserved(reserved + reservedPages);
    }

    /** Replaces the set of snapshots, and schedules pruning for those that are gone. */
    public void retainOnly(List<Cut> kept, int reservedPages) {
        schedulePrune(kept);
        cuts(kept);
        reserved(kept.isEmpty() ? 0 : reserved + reservedPages);
    }

    private void cuts(List<Cut> now) {
        cuts = now.stream().sorted(BY_POSITION).toList();
        counts.snapshots(cuts);
        snapshotSeqs = cuts.stream().mapToLong(cut -> cut.at().seq()).sorted().toArray();
        newest = snapshotSeqs.length == 0 ? 0 : snapshotSeqs[snapshotSeqs.length - 1];
    }

    /**
     * Returns the snapshot points that remain after deleting the known ones that are not in {@code
     * keep}.
     */
    public List<Cut> without(Set<SnapshotId> keep, KnownIds known) {
        return cuts.stream()
                .filter(cut -> keep.contains(cut.snapshot()) || !known.has(cut.snapshot().value()))
                .toList();
    }

    // ---- versions ----

    /**
     * Preserves a block's current version if a snapshot needs it. Call this before replacing it.
     */
    public void keep(long block) {
        if (newest != 0 && !keepWithLocations(block)) {
            keep(block, newest);
        }
    }

    /** Like {@link #keep(long)}, but returns false if that needs the whole page. */
    private boolean keepWithLocations(long block) {
        int number = (int) (block / Blocks.PER_PAGE);
        int index = BlockMap.indexOf(block);
        LocationPage page = head.locations(number);
        if (page == null || !head.locationsSuffice(number, 1)) {
            return false;
        }
        if (!isShared(page, index)) {
            return true;
        }
        Optional<StoredPage> reference = journal.extended(page, index);
        reference.ifPresent(more -> {
            counts.kept(page, index);
            (hasLayers() ? layers.getFirst() : addLayer()).putReference(page, index, more);
        });
        return reference.isPresent();
    }

    private boolean isShared(LocationPage page, int index) {
        return newest != 0 && page.hasEntry(index) && page.seqBound(index) <= newest;
    }

    /**
     * Returns the log ranges for which writing data to the blocks of a page would wait for the
     * disk. It leaves out the higher layers, which few writes need.
     */
    public List<LogRange> uncachedRangesToWrite(int number, BlockRange range) {
        if (writesWithLocations(number, range)) {
            return List.of();
        }
        int needed = Math.min(maps.size(), newest == 0 ? 1 : firstOrdinary() + 2);
        List<LogRange> ranges = new ArrayList<>(0);
        for (int i = 0; i < needed; i++) {
            ranges.addAll(maps.get(i).uncachedRanges(number));
        }
        return List.copyOf(ranges);
    }

    /** Returns whether a page's locations suffice to write its part of a range. */
    private boolean writesWithLocations(int number, BlockRange range) {
        LocationPage page = head.locations(number);
        if (page == null || !head.locationsSuffice(number, range.count())) {
            return false;
        }
        for (long block = range.first(); block < range.end(); block++) {
            int index = BlockMap.indexOf(block);
            if (block / Blocks.PER_PAGE == number
                    && isShared(page, index)
                    && journal.extended(page, index).isEmpty()) {
                return false;
            }
        }
        return true;
    }

    /** Preserves a block's version before a repair, but only if its exact seq is unknown. */
    public void keepUnsure(long block) {
        if (newest != 0) {
            keep(block, 0);
        }
    }

    private void keep(long block, long upTo) {
        MapPage page = head.pageOf(block);
        int index = BlockMap.indexOf(block);
        long seq = page.seq(index);
        if ((seq > 0 && seq <= upTo) || page.unsure(index)) {
            counts.kept(page, index);
            putOld(page, index);
            journal.bypassed(page);
        }
    }

    /** Copies an entry to a layer other than the journal. */
    void putOld(MapPage page, int index) {
        long block = (long) page.number() * Blocks.PER_PAGE + index;
        BlockMap layer = layerFor(block);
        int before = layer.used();
        layer.put(block, page.entry(index), page.at(index));
        if (!page.isOfRun()) { // nothing was reserved for a run
            reserved(Math.max(0, reserved + before - layer.used()));
        }
    }

    /** Returns the position in {@link #layers} from which on they may take any old version. */
    private int firstOrdinary() {
        return journal.isEnabled() ? SnapshotJournal.LAYER : 0;
    }

    private BlockMap addOrdinaryLayer() {
        if (layers.size() < firstOrdinary()) {
            addLayer();
        }
        return addLayer();
    }

    /**
     * Like {@link #keep(long)}, for pages that are {@linkplain BlockMap#uniformUntil uniform} in
     * the head.
     */
    public void keepRun(int first, int end) {
        MapRuns.Run run = head.runs().at(first);
        if (run != null && run.seq() <= newest) {
            layers.stream()
                    .skip(firstOrdinary())
                    .filter(layer -> layer.nextWithEntries(first, end) == end)
                    .findFirst()
                    .orElseGet(this::addOrdinaryLayer)
                    .put(run.over(first, end));
        }
    }

    /**
     * Replaces map pages with a zero run, as far as that changes no entry. Replay may find other
     * entries than the append did, because it may choose other layers.
     */
    public void coalesce(int layer, LogRecord.Pages pages) {
        BlockMap map = map(layer);
        if (map != null) {
            map.findRun(pages.first(), pages.end()).ifPresent(map::coalesce);
            reserved(Math.min(reserved, head.used()));
        }
    }

    /**
     * Adds an old version that a resync has copied, if a snapshot needs it. {@code until} is the
     * seq of the version that replaced it.
     */
    public void copy(long block, BlockEntry entry, long at, long until) {
        boolean unsure = entry.kind() == BlockEntry.LOST && entry.checksum() == MapPage.UNSURE;
        if (unsure || isNeeded(entry.seq(), until)) {
            layerFor(block).put(block, entry, at);
            counts.reset();
        }
    }

    /** Returns whether any layer has a map page in a range. */
    public boolean hasOldPages(LogRecord.Pages range) {
        return layers.stream().anyMatch(layer -> layer.existing(range).findAny().isPresent());
    }

    /**
     * Replaces all versions of whole pages with a zero run that a resync has copied. The pages of
     * the layers are removed, because a full device may lack the space to store so many again. If
     * there are any, no checkpoint may be storing maps.
     */
    public void copy(MapRuns.Run run) {
        for (BlockMap layer : layers) {
            layer.runs(layer.runs().without(run.first(), run.end()));
        }
        head.put(run);
        int end = run.end();
        for (int page = nextPage(run.first(), end); page < end; page = nextPage(page + 1, end)) {
            boolean hidesRun = !head.page(page).isOfRun();
            for (int i = 0; i < Blocks.PER_PAGE; i++) {
                long block = (long) page * Blocks.PER_PAGE + i;
                forget(block);
                if (hidesRun) {
                    head.put(block, run.kind(), run.seq(), 0, 0);
                }
            }
            for (BlockMap layer : layers) {
                layer.erase(page, page + 1);
            }
        }
    }

    /**
     * Returns a layer without an entry for the block, and adds one if necessary. It first tries the
     * layer that this page used last, so only the page's first write after a snapshot has to
     * search.
     */
    private BlockMap layerFor(long block) {
        int number = (int) (block / Blocks.PER_PAGE);
        int index = BlockMap.indexOf(block);
        MapPage now = head.page(number);
        int last = now.layer();
        int first = Math.min(firstOrdinary(), layers.size());
        if (first + last < layers.size()
                && isFree(layers.get(first + last).loaded(number), index)) {
            return layers.get(first + last);
        }
        int found = find(layers.subList(first, layers.size()), last, number, index);
        if (now != head.empty()) {
            now.layer(found);
        }
        return first + found < layers.size() ? layers.get(first + found) : addOrdinaryLayer();
    }

    private static boolean isFree(@Nullable MapPage page, int index) {
        return page != null && !page.hasEntry(index);
    }

    /**
     * Searches for a free layer, preferring one with the page in memory and then one without the
     * page. The search is circular, because the oldest snapshot is usually deleted first.
     */
    private static int find(List<BlockMap> layers, int last, int number, int index) {
        int count = layers.size();
        for (int i = 1; i <= count; i++) {
            int next = (last + i) % count;
            if (isFree(layers.get(next).loaded(number), index)) {
                return next;
            }
        }
        for (int i = 1; i <= count; i++) {
            int next = (last + i) % count;
            if (layers.get(next).isAbsent(number)) {
                return next;
            }
        }
        for (int next = 0; next < count; next++) {
            if (!layers.get(next).page(number).hasEntry(index)) {
                return next;
            }
        }
        return count;
    }

    private BlockMap addLayer() {
        long blocks = (long) head.pages() * Blocks.PER_PAGE;
        BlockMap layer =
                new BlockMap(head.owner(), layers.size() + 1, blocks, device, this::before);
        layer.countIn(counts);
        layers.add(layer);
        maps.add(layer);
        return layer;
    }

    /** Returns an upper bound for the seq of a block's old versions. */
    private long before(long block) {
        return Math.max(0, head.pageOf(block).seq(BlockMap.indexOf(block)) - 1);
    }

    /** Removes a block's old versions, before a resync copy replaces them all. */
    public void forget(long block) {
        int index = BlockMap.indexOf(block);
        for (BlockMap layer : layers) {
            if (layer.pageOf(block).hasEntry(index)) {
                layer.put(block, BlockEntry.HOLE, 0, 0, 0);
                counts.reset();
            }
        }
    }

    /** Returns the page that holds the block's version as of a seq. */
    public MapPage asOf(long block, long seq) {
        return asOf(head.pageOf(block), block, seq);
    }

    /** Like {@link #asOf(long, long)}, for a caller that already has the block's head page. */
    public MapPage asOf(MapPage now, long block, long seq) {
        return Objects.requireNonNull(asOf(now, block, seq, /* mayLoad= */ true));
    }

    /** Like {@link #asOf(MapPage, long, long)}, but null if that needs I/O. */
    public @Nullable MapPage peekAsOf(MapPage now, long block, long seq) {
        return asOf(now, block, seq, /* mayLoad= */ false);
    }

    private @Nullable MapPage asOf(MapPage now, long block, long seq, boolean mayLoad) {
        int index = BlockMap.indexOf(block);
        if (now.seq(index) <= seq || now.unsure(index)) {
            return now;
        }
        MapPage found = head.empty();
        MapPage unsure = head.empty();
        for (BlockMap layer : layers) {
            MapPage page = mayLoad ? layer.pageOf(block) : layer.peek(block).orElse(null);
            if (page == null) {
                return null;
            } else if (page.unsure(index)) {
                unsure = page.seq(index) > unsure.seq(index) ? page : unsure;
            } else if (page.seq(index) <= seq && page.seq(index) > found.seq(index)) {
                found = page;
            }
        }
        // A lost version with an unknown seq may be newer than the best known one.
        return unsure.seq(index) > found.seq(index) ? unsure : found;
    }

    /** Returns this page from every layer that has it. */
    public List<MapPage> old(int number) {
        List<MapPage> old = new ArrayList<>();
        for (BlockMap layer : layers) {
            MapPage page = layer.page(number);
            if (page != layer.empty()) {
                old.add(page);
            }
        }
        return old;
    }

    /**
     * Returns the pages in {@code old} that hold a version of a block that a snapshot needs, oldest
     * first. If several needed versions have an unknown seq, only the one with the highest upper
     * bound is included, as the first element, because its range of possible seqs covers the
     * others.
     */
    public List<MapPage> needed(List<MapPage> old, int number, int index) {
        List<MapPage> needed = new ArrayList<>();
        List<MapPage> unsure = new ArrayList<>();
        forEachOldVersion(
                old,
                head.page(number).seq(index),
                index,
                (page, isNeeded) -> {
                    if (isNeeded) {
                        (page.unsure(index) ? unsure : needed).addFirst(page);
                    }
                });
        if (!unsure.isEmpty()) {
            needed.addFirst(unsure.getLast());
        }
        return needed;
    }

    private interface Visitor {
        void version(MapPage page, boolean isNeeded);
    }

    /**
     * Visits a block's old versions, newest first. A version with an unknown seq counts as needed
     * by every snapshot before its successor.
     *
     * @param now the seq of the block's current version
     */
    private void forEachOldVersion(List<MapPage> old, long now, int index, Visitor visitor) {
        long[] bySeq = new long[old.size()];
        int n = 0;
        for (int i = 0; i < old.size(); i++) {
            if (old.get(i).hasEntry(index)) {
                bySeq[n++] = old.get(i).seq(index) << LAYER_BITS | i;
            }
        }
        Arrays.sort(bySeq, 0, n);
        long until = now;
        for (int i = n - 1; i >= 0; i--) {
            MapPage page = old.get((int) bySeq[i] & (1 << LAYER_BITS) - 1);
            long seq = page.seq(index);
            boolean unsure = page.unsure(index);
            visitor.version(page, isNeeded(unsure ? 0 : seq, until)); // 0: its seq is unknown
            until = unsure ? until : seq;
        }
    }

    /** Returns whether a snapshot point lies in {@code [from, until)}. */
    private boolean isNeeded(long from, long until) {
        int found = Arrays.binarySearch(snapshotSeqs, from);
        int next = found < 0 ? ~found : found;
        return next < snapshotSeqs.length && snapshotSeqs[next] < until;
    }

    /** Returns false if no layer can have a version with this seq. */
    public boolean mayBeOld(long seq) {
        return seq <= newest || device.needingPrune.contains(this);
    }

    /** Returns the page that maps a block to this log offset, or null if that data is dead. */
    public @Nullable MapPage pagePointingTo(long block, long at) {
        int index = BlockMap.indexOf(block);
        LocationPage current = head.locations((int) (block / Blocks.PER_PAGE));
        for (BlockMap map : current == null || current.at(index) == at ? maps : layers) {
            MapPage page = map.pageOf(block);
            if (page.kind(index) == BlockEntry.DATA && page.at(index) == at) {
                return page;
            }
        }
        return null;
    }

    /**
     * Records that a version has moved to another offset, or is lost. The checksum distinguishes
     * versions with the same seq, which occur when a mirror diverged before it left the in-sync
     * set.
     */
    public void move(long block, BlockEntry moved, long at) {
        int index = BlockMap.indexOf(block);
        boolean lost = moved.kind() == BlockEntry.LOST;
        for (BlockMap map : maps) {
            MapPage page = map.pageOf(block);
            if (page.kind(index) == BlockEntry.DATA
                    && page.seq(index) == moved.seq()
                    && (lost || page.checksum(index) == moved.checksum())) {
                map.put(block, moved, at);
                if (lost) {
                    counts.reset();
                }
                return;
            }
        }
    }

    // ---- maps ----

    /** Returns the map of a layer, 0 being the head, or null if the layer no longer exists. */
    public @Nullable BlockMap map(int layer) {
        return layer < maps.size() ? maps.get(layer) : null;
    }

    /** Returns all maps, starting with the head. */
    public List<BlockMap> maps() {
        return Collections.unmodifiableList(maps);
    }

    /** Returns what compression saves in the pages that have been in memory. */
    long savedBytes() {
        long bytes = 0;
        for (BlockMap map : maps) {
            bytes += map.savedBytes();
        }
        return bytes;
    }

    boolean hasLayers() {
        return !layers.isEmpty();
    }

    /** Returns the log ranges for which loading a page of all maps would wait for the disk. */
    public List<LogRange> uncachedRanges(int page) {
        List<LogRange> ranges = new ArrayList<>(0);
        for (BlockMap map : maps) {
            ranges.addAll(map.uncachedRanges(page));
        }
        return ranges;
    }

    /** Like {@link BlockMap#nextPage}, for all maps together. */
    public int nextPage(int from, int end) {
        int next = end;
        for (BlockMap map : maps) {
            next = map.nextPage(from, next);
        }
        return next;
    }

    /** Like {@link BlockMap#uniformUntil}, for all maps together. */
    public int uniformUntil(int from, int end) {
        int until = end;
        for (BlockMap map : maps) {
            until = map.uniformUntil(from, until);
        }
        return until;
    }

    void grow(long extentBlocks) {
        layers.forEach(layer -> layer.grow(extentBlocks));
    }

    /** Releases the reservation and cancels pruning, because the mirror was dropped. */
    public void end() {
        reserved(0);
        device.needingPrune.remove(this);
        device.needingMerge.remove(journal);
    }

    /** Returns the number of additional map pages that a new snapshot must reserve. */
    public int cost() {
        return Math.max(0, head.used() - reserved);
    }

    /** Reserves space for old versions of the pages that a resync copy has added. */
    public void copied(int pages) {
        if (!cuts.isEmpty()) {
            reserved(reserved + pages);
        }
    }

    /**
     * Sets the pages reserved for future old versions, so that trims still work on a full device.
     */
    void reserved(int pages) {
        device.segments.countReservedPages(pages - reserved);
        reserved = pages;
    }

    int reservedPages() {
        return reserved;
    }

    MapRoot.SnapshotsImage image() {
        return new MapRoot.SnapshotsImage(
                cuts, device.needingPrune.contains(this), reserved, List.of());
    }

    void restore(MapRoot.SnapshotsImage image) {
        counts.reset();
        cuts(image.cuts());
        if (image.needsPrune()) {
            schedulePrune(EVERY_PAGE); // the root does not say which snapshots were deleted
        }
        reserved(image.reservedPages());
        for (List<MapRoot.IndexPart> index : image.layers()) {
            addLayer().restore(index);
        }
    }

    // ---- pruning ----

    /**
     * Schedules a prune pass, which frees the old versions of the snapshots that are not in {@code
     * kept}. Every old version that such a snapshot needed was replaced after its snapshot point,
     * so the pass visits only pages with a later change. If the oldest snapshot was deleted, nearly
     * every page qualifies. The pass then visits all pages, and so also frees the pages that a
     * resync has emptied. Skipping a page can delay freeing space, but never loses a version.
     */
    private void schedulePrune(List<Cut> kept) {
        Set<Cut> staying = new HashSet<>(kept);
        cuts.stream()
                .filter(cut -> !staying.contains(cut))
                .mapToLong(cut -> cut.at().seq())
                .min()
                .ifPresent(seq -> schedulePrune(seq == snapshotSeqs[0] ? EVERY_PAGE : seq));
    }

    /**
     * Schedules pruning of the pages with a change above this seq. If a pass is running, the
     * request goes to the next pass, because a pass that was restarted at each deletion might never
     * finish.
     */
    private void schedulePrune(long after) {
        if (pruneCursor == 0) {
            passAfter = Math.min(passAfter, after);
        } else {
            nextPassAfter = Math.min(nextPassAfter, after);
        }
        device.needingPrune.add(this);
    }

    /**
     * Frees the versions that no snapshot needs, in about {@code count} pages. Returns whether the
     * current pass has finished. If another pass is needed, it runs after those of the device's
     * other mirrors. Do not call this while a checkpoint is storing maps: pruning writes no log
     * record, so recovery could not complete a step that the checkpoint had captured only in part.
     */
    public boolean prune(int count) {
        int left = count;
        long fetches = device.cache.fetches() + MAX_FETCHES;
        for (int checked = 0;
                checked < MAX_CHECKED
                        && pruneCursor < head.pages()
                        && left > 0
                        && device.cache.fetches() < fetches;
                checked++) {
            prefetchForPrune(pruneCursor + PREFETCH_PAGES);
            int next = skipForPrune(pruneCursor);
            if (next == pruneCursor) {
                next = Math.max(pruneCursor + 1, uniformUntil(pruneCursor, head.pages()));
                pruneUncached(pruneCursor, next);
                left--;
            }
            pruneCursor = next;
        }
        if (pruneCursor < head.pages()) {
            return false;
        }
        while (hasLayers() && layers.getLast().used() == 0 && layers.getLast().runs().isEmpty()) {
            maps.removeLast();
            layers.removeLast().index().clear();
        }
        pruneCursor = 0;
        passAfter = nextPassAfter;
        nextPassAfter = NO_PAGE;
        device.needingPrune.remove(this);
        if (passAfter != NO_PAGE) {
            device.needingPrune.add(this);
        }
        return true;
    }

    /** Skips pages that are not in the current pass, or that have no old versions. */
    private int skipForPrune(int from) {
        if (!isInPass(from)) {
            return head.skipUnchanged(from + 1, head.pages(), passAfter);
        }
        int next = head.pages();
        for (BlockMap layer : layers) {
            next = layer.nextWithEntries(from, next);
        }
        return next;
    }

    private boolean isInPass(int number) {
        return passAfter == EVERY_PAGE || head.holdsChange(number, passAfter);
    }

    private void prefetchForPrune(int number) {
        if (number >= head.pages() || !isInPass(number)) {
            return;
        }
        for (BlockMap layer : layers) {
            if (layer.index().get(number) != null) {
                layer.prefetch(number);
                head.prefetch(number);
            }
        }
    }

    /** Caches only the pages that it changes, so that a pass does not evict those of clients. */
    private void pruneUncached(int number, int end) {
        List<BlockMap> uncached = maps.stream().filter(map -> map.loaded(number) == null).toList();
        prunePages(number, end);
        uncached.forEach(map -> map.unload(number));
    }

    /**
     * Prunes one page, or a range that is uniform in all maps. A page of a zero run stays whole
     * while any of its blocks is needed, because a part of it would take more space.
     */
    private void prunePages(int number, int end) {
        List<MapPage> old = old(number);
        MapPage now = head.page(number);
        Set<MapPage> used = new HashSet<>();
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            int index = i;
            forEachOldVersion(
                    old,
                    now.seq(i),
                    i,
                    (page, isNeeded) -> {
                        if (isNeeded) {
                            used.add(page);
                        } else if (!page.isOfRun()) {
                            long block = (long) number * Blocks.PER_PAGE + index;
                            page.map().put(block, BlockEntry.HOLE, 0, 0, 0);
                        }
                    });
        }
        for (MapPage page : old) {
            if (!used.contains(page)) {
                page.map().erase(number, end);
            }
        }
    }
}
