package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.MapRoot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a mirror, and the versions of blocks that only they need. A version is what a
 * map says of a block; as of a snapshot a block is its version with the highest seq up to there.
 *
 * <p>Old versions lie in layers: maps like the mirror's own, the head. When a change replaces a
 * version that a snapshot may need, that goes to the first layer which says nothing of the block.
 * So each block in the log is named by one map, there are as many layers as one block has old
 * versions, and a layer has pages only where there are any. Nothing depends on which layer a
 * version is in.
 */
public final class SnapshotVersions {

    private static final Comparator<Cut> BY_POSITION = Comparator.comparing(Cut::at);

    /** For the number of a layer beside a seq in a word. */
    private static final int LAYER_BITS = 13;

    /** Who goes through all pages has the disk fetch so many before they are looked at. */
    private static final int PREFETCH_PAGES = 16;

    /** Pages read in one step of that. */
    private static final int MAX_FETCHES = 16;

    /** Pages checked in one step: skipping one that is dirty scans its blocks. */
    private static final int MAX_CHECKED = 1024;

    /** As the seq above which pages are visited. */
    private static final long EVERY_PAGE = -1;

    private static final long NO_PAGE = Long.MAX_VALUE;

    private final Device device;
    private final BlockMap head;
    private final List<BlockMap> maps = new ArrayList<>();
    private final List<BlockMap> layers = new ArrayList<>();
    private List<Cut> cuts = List.of();

    /** The seqs of their places, in order. */
    private long[] snapshotSeqs = {};

    private long newest;
    private int reserved;

    /** The next page of the pass that gives up versions. */
    private int pruneCursor;

    /** That pass visits pages with a change above this seq. */
    private long passAfter = NO_PAGE;

    /** The same for the pass that follows it, for snapshots that were given up meanwhile. */
    private long nextPassAfter = NO_PAGE;

    SnapshotVersions(Device device, BlockMap head) {
        this.device = device;
        this.head = head;
        maps.add(head);
    }

    // ---- snapshots ----

    /** In the order of their places. */
    public List<Cut> cuts() {
        return cuts;
    }

    /**
     * Takes in a snapshot; an earlier try of the same is given up.
     *
     * @param reservedPages pages for which room is set aside, beside those that are to come anyway
     */
    public void add(Cut cut, int reservedPages) {
        List<Cut> more = new ArrayList<>(cuts);
        more.removeIf(other -> other.snapshot().equals(cut.snapshot()));
        schedulePrune(more);
        more.add(cut);
        cuts(more);
        reserved(reserved + reservedPages);
    }

    /** Has these snapshots from now on, and no other. */
    public void retainOnly(List<Cut> kept, int reservedPages) {
        schedulePrune(kept);
        cuts(kept);
        reserved(kept.isEmpty() ? 0 : reserved + reservedPages);
    }

    private void cuts(List<Cut> now) {
        cuts = now.stream().sorted(BY_POSITION).toList();
        snapshotSeqs = cuts.stream().mapToLong(cut -> cut.at().seq()).sorted().toArray();
        newest = snapshotSeqs.length == 0 ? 0 : snapshotSeqs[snapshotSeqs.length - 1];
    }

    /** Those that are left if all but {@code keep} are given up that are known. */
    public List<Cut> without(Set<SnapshotId> keep, KnownIds known) {
        return cuts.stream()
                .filter(cut -> keep.contains(cut.snapshot()) || !known.has(cut.snapshot().value()))
                .toList();
    }

    // ---- versions ----

    /** A change is about to replace what the head says of a block. */
    public void keep(long block) {
        if (newest != 0) {
            keep(block, newest);
        }
    }

    /** A repair is, whose seq is only the highest that the version can have had. */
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
            BlockMap layer = layerFor(block);
            int before = layer.used();
            layer.put(block, page.kind(index), seq, page.at(index), page.checksum(index));
            reserved(Math.max(0, reserved + before - layer.used()));
        }
    }

    /** A copy brings an old version, which the next one replaced at {@code until}. */
    public void copy(long block, BlockEntry entry, long at, long until) {
        boolean unsure = entry.kind() == BlockEntry.LOST && entry.checksum() == MapPage.UNSURE;
        if (unsure || isNeeded(entry.seq(), until)) {
            layerFor(block).put(block, entry.kind(), entry.seq(), at, entry.checksum());
        }
    }

    /**
     * One that says nothing of the block: if it can be, that which took the last version of the
     * page. After a snapshot the first of them finds it, and the others need not look.
     */
    private BlockMap layerFor(long block) {
        int number = (int) (block / Blocks.PER_PAGE);
        int index = BlockMap.indexOf(block);
        MapPage now = head.page(number);
        int last = now.layer();
        if (last < layers.size() && isFree(layers.get(last).loaded(number), index)) {
            return layers.get(last);
        }
        int found = find(last, number, index);
        if (found == layers.size()) {
            addLayer();
        }
        if (now != head.empty()) {
            now.layer(found);
        }
        return layers.get(found);
    }

    private static boolean isFree(@Nullable MapPage page, int index) {
        return page != null && !page.hasEntry(index);
    }

    /**
     * Best is one whose page is in memory, then one that has none. Looked for in a circle: the
     * oldest snapshot is mostly given up first.
     */
    private int find(int last, int number, int index) {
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
        layers.add(layer);
        maps.add(layer);
        return layer;
    }

    /** Old versions of a block are older than what it holds. */
    private long before(long block) {
        return Math.max(0, head.pageOf(block).seq(BlockMap.indexOf(block)) - 1);
    }

    /** Forgets the old versions of a block, for it is copied with all that belongs to it. */
    public void forget(long block) {
        int index = BlockMap.indexOf(block);
        for (BlockMap layer : layers) {
            if (layer.pageOf(block).hasEntry(index)) {
                layer.put(block, BlockEntry.HOLE, 0, 0, 0);
            }
        }
    }

    /** The page that says what a block was at a place. */
    public MapPage asOf(long block, long seq) {
        return asOf(head.pageOf(block), block, seq);
    }

    /** The same, by who has the page that says what the block is. */
    public MapPage asOf(MapPage now, long block, long seq) {
        int index = BlockMap.indexOf(block);
        if (now.seq(index) <= seq || now.unsure(index)) {
            return now;
        }
        MapPage found = head.empty();
        MapPage unsure = head.empty();
        for (BlockMap layer : layers) {
            MapPage page = layer.pageOf(block);
            if (page.unsure(index)) {
                unsure = page.seq(index) > unsure.seq(index) ? page : unsure;
            } else if (page.seq(index) <= seq && page.seq(index) > found.seq(index)) {
                found = page;
            }
        }
        // It may have been newer than what is left.
        return unsure.seq(index) > found.seq(index) ? unsure : found;
    }

    /**
     * One kind a block as of a snapshot, as {@code PageImage} names them; empty if it is not known
     * of some block whether the snapshot has it at all.
     */
    public Optional<byte[]> kinds(Cut cut, BlockRange range) {
        byte[] kinds = new byte[range.count()];
        MapPage now = head.empty();
        for (int i = 0; i < kinds.length; i++) {
            long block = range.first() + i;
            int index = BlockMap.indexOf(block);
            now = i == 0 || index == 0 ? head.pageOf(block) : now;
            MapPage page = asOf(now, block, cut.at().seq());
            if (page.unsure(index)) {
                return Optional.empty();
            }
            kinds[i] = page.seq(index) == 0 ? PageImage.ABSENT : page.reportedKind(index);
        }
        return Optional.of(kinds);
    }

    /** What of a page the layers say, each in a page of its own. */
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
     * Those of {@code old} that say what a snapshot needs of a block, the oldest version first.
     * Before them one that is unsure, if any is: that with the highest seq, which says as much as
     * all.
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
     * Goes through the old versions of a block, the newest first. Of one that is unsure it is known
     * only which are newer.
     *
     * @param now seq of what the block holds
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
            visitor.version(page, isNeeded(unsure ? 0 : seq, until)); // and perhaps it is no more
            until = unsure ? until : seq;
        }
    }

    /** Whether a snapshot lies where a version counted. */
    private boolean isNeeded(long from, long until) {
        int found = Arrays.binarySearch(snapshotSeqs, from);
        int next = found < 0 ? ~found : found;
        return next < snapshotSeqs.length && snapshotSeqs[next] < until;
    }

    /** The page that names a place as that of a block with bytes; null if none does any more. */
    public @Nullable MapPage pagePointingTo(long block, long at) {
        int index = BlockMap.indexOf(block);
        for (BlockMap map : maps) {
            MapPage page = map.pageOf(block);
            if (page.kind(index) == BlockEntry.DATA && page.at(index) == at) {
                return page;
            }
        }
        return null;
    }

    /**
     * The bytes of a version now lie elsewhere, or are known to be lost. The checksum tells it from
     * another with its seq: a mirror that left may have had changes of its own.
     */
    public void move(long block, byte kind, long seq, long at, int checksum) {
        int index = BlockMap.indexOf(block);
        for (BlockMap map : maps) {
            MapPage page = map.pageOf(block);
            if (page.kind(index) == BlockEntry.DATA
                    && page.seq(index) == seq
                    && (kind == BlockEntry.LOST || page.checksum(index) == checksum)) {
                map.put(block, kind, seq, at, checksum);
                return;
            }
        }
    }

    // ---- maps ----

    /** One of the mirror's maps; null if it has no such one any more. */
    public @Nullable BlockMap map(int layer) {
        return layer < maps.size() ? maps.get(layer) : null;
    }

    /** All of them, the head first. */
    public List<BlockMap> maps() {
        return Collections.unmodifiableList(maps);
    }

    boolean hasLayers() {
        return !layers.isEmpty();
    }

    /** A page of old versions will be needed. */
    public void prefetch(int page) {
        for (BlockMap layer : layers) {
            layer.prefetch(page);
        }
    }

    void grow(long extentBlocks) {
        layers.forEach(layer -> layer.grow(extentBlocks));
    }

    /** The mirror is dropped, and what its maps hold is given up with them. */
    public void end() {
        reserved(0);
        device.needingPrune.remove(this);
    }

    /** Pages that a snapshot as of now may cost, beside those that are to come anyway. */
    public int cost() {
        return Math.max(0, head.used() - reserved);
    }

    /** A copy brought pages that the mirror did not have: old versions may take as many. */
    public void copied(int pages) {
        if (!cuts.isEmpty()) {
            reserved(reserved + pages);
        }
    }

    /** Pages that old versions may yet take, so that trims find room on a full device. */
    private void reserved(int pages) {
        device.segments.countReservedPages(pages - reserved);
        reserved = pages;
    }

    MapRoot.SnapshotsImage image() {
        return new MapRoot.SnapshotsImage(
                cuts, device.needingPrune.contains(this), reserved, List.of());
    }

    void restore(MapRoot.SnapshotsImage image) {
        cuts(image.cuts());
        if (image.needsPrune()) {
            schedulePrune(EVERY_PAGE); // the root does not say which snapshots were given up
        }
        reserved(image.reservedPages());
        for (List<MapRoot.IndexPart> index : image.layers()) {
            addLayer().restore(index);
        }
    }

    // ---- giving up ----

    /**
     * Schedules a pass for the snapshots that are not in {@code kept}. A version that one of them
     * needed was replaced after its cut, so only pages with a later change are visited. After the
     * oldest cut nearly every layer page has one; then all are visited, which also frees those that
     * a resync emptied. Skipping a page can only delay freeing space, never lose a version.
     */
    private void schedulePrune(List<Cut> kept) {
        Set<Cut> staying = new HashSet<>(kept);
        cuts.stream()
                .filter(cut -> !staying.contains(cut))
                .mapToLong(cut -> cut.at().seq())
                .min()
                .ifPresent(seq -> schedulePrune(seq == snapshotSeqs[0] ? EVERY_PAGE : seq));
    }

    /** A pass that has begun is not restarted: with frequent deletions it would never end. */
    private void schedulePrune(long after) {
        if (pruneCursor == 0) {
            passAfter = Math.min(passAfter, after);
        } else {
            nextPassAfter = Math.min(nextPassAfter, after);
        }
        device.needingPrune.add(this);
    }

    /**
     * Gives up versions that no snapshot needs, in about {@code count} pages; whether that was the
     * end of a pass. Another one waits for the device's other mirrors. Not while a checkpoint
     * stores maps: what the log says nothing of must be in them or not as a whole.
     */
    public boolean prune(int count) {
        int left = count;
        long fetches = device.cache.fetches() + MAX_FETCHES;
        int end = Math.min(head.pages(), pruneCursor + MAX_CHECKED);
        while (pruneCursor < end && left > 0 && device.cache.fetches() < fetches) {
            prefetchForPrune(pruneCursor + PREFETCH_PAGES);
            left -= isInPass(pruneCursor) && prunePage(pruneCursor) ? 1 : 0;
            pruneCursor++;
        }
        if (pruneCursor < head.pages()) {
            return false;
        }
        while (hasLayers() && layers.getLast().used() == 0) {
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

    /** Whether there was anything to look at. */
    private boolean prunePage(int number) {
        List<MapPage> old = old(number);
        if (old.isEmpty()) {
            return false;
        }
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
                        } else {
                            long block = (long) number * Blocks.PER_PAGE + index;
                            page.map().put(block, BlockEntry.HOLE, 0, 0, 0);
                        }
                    });
        }
        for (MapPage page : old) {
            if (!used.contains(page)) {
                page.map().remove(page);
            }
        }
        return true;
    }
}
