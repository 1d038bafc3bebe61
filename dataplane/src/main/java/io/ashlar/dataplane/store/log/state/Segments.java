package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.log.format.BlockTag;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.Superblock;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntConsumer;

/**
 * The segment usage table. It records which segments are in use, their generations (a number that
 * changes each time a segment is reused), and how much live data each holds. Segment {@code i}
 * starts at offset {@code i * segmentBytes} in the log file. Runs on the device thread, except for
 * {@link #generationAt} and {@link #tagBinding}.
 */
public final class Segments {

    private static final VarHandle GENERATION = MethodHandles.arrayElementVarHandle(long[].class);

    /**
     * What a compressed block may need for its tag, its entry and a record header, once it has been
     * moved alone.
     */
    private static final int COMPRESSED_OVERHEAD = 128;

    /**
     * A block counts at least this much, which bounds the map entries that cleaning a segment
     * changes.
     */
    private static final int MIN_BLOCK_BYTES = 512;

    private final int segmentBytes;

    /** Each segment's generation, or 0 if it is free. Generations are never reused. */
    private final long[] generations;

    /** The salt in each used segment's header. */
    private final long[] salts;

    /** The number of blocks in each segment that maps point to. */
    private final int[] live;

    /** By how many bytes those blocks count less, because they are compressed. */
    private final long[] saved;

    /** The number of blocks in each segment that belong to changes above a mirror's floor. */
    private final int[] tail;

    /** The bytes of map pages and index parts in each segment. */
    private final int[] maps;

    /** The number of reads in flight in each segment. A pinned segment is not freed. */
    private final int[] pins;

    /** Positive for each segment that the durable root needs. Such a segment is not freed. */
    private final int[] held;

    /** The generation that each segment had when the cleaner last finished it. */
    private final long[] cleaned;

    /**
     * The number of usable segments. It is lower than planned while the file system lacks space.
     */
    private int count;

    /** The number of usable segments that are free. */
    private int free;

    /** The sum of {@link #live}. */
    private long liveBlocks;

    /** The sum of {@link #saved}. */
    private long savedBytes;

    /** How many times a segment has lost its last live block. */
    private long vacated;

    /** The sum of {@link #tail}. */
    private long tailBlocks;

    /** The number of map pages that are stored, or will be by the next checkpoint. */
    private long mapPages;

    /** The number of map pages reserved for future old versions. */
    private long reservedPages;

    /**
     * The generation at the durable root's position. No segment from that generation on is freed.
     */
    private long replayFrom;

    /** The highest generation that has ever been on the disk. */
    private long highestGeneration;

    /** See {@link MapRoot#taggedFrom}. */
    private volatile long taggedFrom = MapRoot.UNTAGGED;

    private final SegmentSummary summary;

    public Segments(Superblock superblock) {
        this.segmentBytes = superblock.segmentBytes();
        this.count = superblock.segments();
        this.generations = new long[count];
        this.salts = new long[count];
        this.live = new int[count];
        this.saved = new long[count];
        this.tail = new int[count];
        this.maps = new int[count];
        this.pins = new int[count];
        this.held = new int[count];
        this.cleaned = new long[count];
        this.free = count;
        this.summary = new SegmentSummary(new SummaryTable(), count);
    }

    /** Returns the number of segments that are usable now. */
    public int count() {
        return count;
    }

    /** Returns the number of segments in the formatted capacity. */
    public int planned() {
        return generations.length;
    }

    /** Limits the log to its first {@code maxCount} segments. No later segment may be in use. */
    public void limit(int maxCount) {
        free += maxCount - count;
        count = maxCount;
    }

    /** Returns the index of the last used segment plus 1. */
    public int usedUpTo() {
        int end = generations.length;
        while (end > 0 && generations[end - 1] == 0) {
            end--;
        }
        return end;
    }

    public int segmentBytes() {
        return segmentBytes;
    }

    public long start(int segment) {
        return (long) segment * segmentBytes;
    }

    public int of(long at) {
        return (int) (at / segmentBytes);
    }

    public int free() {
        return free;
    }

    /** Returns the segment's generation, or 0 if it is free. */
    public long generation(int segment) {
        return generations[segment];
    }

    /** Returns the generation of the segment at a log offset, or 0 for offset 0. Thread-safe. */
    public long generationAt(long at) {
        // A reader that races with an eviction may have an offset from another device's map page.
        int segment = of(at);
        return at == 0 || segment >= generations.length
                ? 0
                : (long) GENERATION.getAcquire(generations, segment);
    }

    /**
     * Returns what the tag of a block at a log offset is bound to; empty if its segment may have
     * blocks without tags. Other threads must check afterwards that the segment was not reused.
     */
    public OptionalLong tagBinding(long at, long mirror, long block) {
        long generation = generationAt(at);
        return generation < taggedFrom
                ? OptionalLong.empty()
                : OptionalLong.of(BlockTag.binding(salts[of(at)], generation, at, mirror, block));
    }

    /** See {@link MapRoot#taggedFrom}. */
    public long taggedFrom() {
        return taggedFrom;
    }

    /** Returns the stored bytes of the live blocks that have no tags. It scans the segments. */
    public long untaggedBytes() {
        long bytes = 0;
        for (int i = 0; i < generations.length; i++) {
            bytes += generations[i] < taggedFrom ? (long) live[i] * Blocks.SIZE - saved[i] : 0;
        }
        return bytes;
    }

    /** Records that the blocks in segments of this and all later generations have tags. */
    public void tagFrom(long generation) {
        taggedFrom = Math.min(taggedFrom, generation);
    }

    public long salt(int segment) {
        return salts[segment];
    }

    /**
     * Returns the number of blocks that must be retained: live blocks, changes above the floor, and
     * map pages. A live block above the floor counts twice, which is a small and safe overestimate.
     * A compressed block counts as a fraction.
     */
    public long keptBlocks() {
        return liveBlocks
                - (savedBytes >> Blocks.SHIFT)
                + tailBlocks
                + blocksOf(mapPages + reservedPages);
    }

    /** Returns the log blocks that map pages need. Deltas and index entries add at most a fifth. */
    public static long blocksOf(long pages) {
        return pages + pages / 5;
    }

    /** Returns the number of map pages that fit into this many log blocks. */
    public static long pagesOf(long blocks) {
        return blocks / 6 * 5;
    }

    /** Returns the bytes of block data that maps point to, after compression. */
    public long liveBytes() {
        return (liveBlocks << Blocks.SHIFT) - savedBytes;
    }

    /** Returns the space that compression saves. */
    public long savedBytes() {
        return savedBytes;
    }

    /** Returns the space that a block with this encoded length saves. */
    public static int saving(int encodedBytes) {
        return encodedBytes == 0
                ? 0
                : Blocks.SIZE
                        - Math.clamp(
                                (long) encodedBytes + COMPRESSED_OVERHEAD,
                                MIN_BLOCK_BYTES,
                                Blocks.SIZE);
    }

    /** Records a generation found on the disk, so that it is never reused. */
    public void sawGeneration(long generation) {
        highestGeneration = Math.max(highestGeneration, generation);
    }

    public long nextGeneration() {
        return highestGeneration + 1;
    }

    /** Returns the lowest free segment, which keeps the file as short as possible. */
    public Optional<Integer> lowestFree() {
        for (int i = 0; i < count; i++) {
            if (generations[i] == 0) {
                return Optional.of(i);
            }
        }
        return Optional.empty();
    }

    /** Returns the number of free segments below index {@code end}. */
    public int freeBefore(int end) {
        return (int)
                Arrays.stream(generations, 0, Math.min(end, count)).filter(g -> g == 0).count();
    }

    /** Marks a segment as used under a new generation. */
    public void use(int segment, long generation, long salt) {
        free -= generations[segment] == 0 ? 1 : 0;
        generations[segment] = generation;
        VarHandle.fullFence(); // visible before any new data in the segment
        salts[segment] = salt;
        sawGeneration(generation);
        summary.invalidate();
    }

    /** Returns a copy of the live block count of each segment. */
    public int[] liveBlocks() {
        return live.clone();
    }

    /** Returns a copy of the space that compression saves in each segment. */
    public long[] savings() {
        return saved.clone();
    }

    /**
     * Lists the used segments for a root, given their live block counts at the checkpoint position.
     */
    public List<MapRoot.SegmentUse> uses(int[] liveThen, long[] savedThen) {
        List<MapRoot.SegmentUse> uses = new ArrayList<>();
        for (int i = 0; i < generations.length; i++) {
            if (generations[i] != 0) {
                uses.add(
                        new MapRoot.SegmentUse(
                                i, generations[i], salts[i], liveThen[i], maps[i], savedThen[i]));
            }
        }
        return uses;
    }

    /** Initializes the table from a checkpoint root, before replay. */
    public void restore(MapRoot root) {
        for (MapRoot.SegmentUse use : root.segments()) {
            use(use.index(), use.generation(), use.salt());
            live[use.index()] = use.live();
            liveBlocks += use.live();
            saved[use.index()] = use.saved();
            savedBytes += use.saved();
            maps[use.index()] = use.maps();
        }
        tagFrom(root.taggedFrom());
        checkpointed(root);
    }

    /**
     * Frees the segments that precede a checkpoint's position and that its root does not need. Call
     * this once the root is durable. The decision is based on the root and not on the current maps:
     * a segment may have been emptied since the checkpoint by records that a crash can still lose.
     */
    public void checkpointed(MapRoot root) {
        Arrays.fill(held, 0);
        replayFrom = root.position().generation();
        root.segments().forEach(use -> held[use.index()] += use.live() + use.maps());
        for (MapRoot.MirrorImage mirror : root.mirrors()) {
            mirror.pages().forEach(page -> held[of(page.at())]++);
            for (long entry : mirror.tail()) {
                held[of(TailIndex.location(entry))]++;
            }
        }
        release();
    }

    private void release() {
        for (int i = 0; i < generations.length; i++) {
            boolean needed = generations[i] >= replayFrom || held[i] > 0 || pins[i] > 0;
            if (generations[i] != 0 && !needed) {
                generations[i] = 0;
                free++;
                summary.invalidate();
            }
        }
    }

    /**
     * Returns whether a segment is closed, not yet cleaned, not empty, and has a utilization of at
     * most {@code full}.
     */
    public boolean cleanable(int segment, long now, double full) {
        long generation = generations[segment];
        return generation != 0
                && generation < now
                && cleaned[segment] != generation
                && used(segment) > 0
                && used(segment) <= full;
    }

    /** Returns whether any segment is {@link #cleanable}. It rarely scans the segments. */
    public boolean anyCleanable(long now, double full) {
        return summary.anyCleanable(now, full);
    }

    /** Returns a segment's approximate utilization, from 0 to 1. */
    public double used(int segment) {
        long blocks = (long) live[segment] + tail[segment];
        return Math.min(
                1, (double) (blocks * Blocks.SIZE - saved[segment] + maps[segment]) / segmentBytes);
    }

    /** Records that the cleaner has moved all it could out of this generation of a segment. */
    public void cleaned(int segment, long generation) {
        summary.remove(segment);
        cleaned[segment] = generation;
        summary.add(segment);
    }

    /**
     * Returns the number of closed segments that the next checkpoint can free. They have no live
     * blocks, and their map pages are marked for rewriting. It rarely scans the segments.
     */
    public int emptied(long now) {
        return summary.emptied(now);
    }

    private final class SummaryTable implements SegmentSummary.Table {

        @Override
        public boolean isEmptied(int segment, long now) {
            long generation = generations[segment];
            return live[segment] + tail[segment] == 0
                    && generation != 0
                    && generation < now
                    && (maps[segment] <= 0 || cleaned[segment] == generation);
        }

        @Override
        public double cleanableUtilization(int segment, long now) {
            return cleanable(segment, now, 1) ? used(segment) : Double.POSITIVE_INFINITY;
        }
    }

    private void adjust(int[] counts, int segment, int change) {
        summary.remove(segment);
        counts[segment] += change;
        summary.add(segment);
    }

    /** Adjusts the live block count at a log offset. Offset 0 is ignored. */
    void count(long at, int encodedBytes, int change) {
        if (at != 0) {
            long saving = (long) change * saving(encodedBytes);
            saved[of(at)] += saving;
            savedBytes += saving;
            adjust(live, of(at), change);
            liveBlocks += change;
            vacated += live[of(at)] == 0 ? 1 : 0;
        }
    }

    /** Replaces the live block counts and savings of all segments. */
    void recounted(int[] liveNow, long[] savedNow) {
        for (int i = 0; i < live.length; i++) {
            vacated += live[i] > 0 && liveNow[i] == 0 ? 1 : 0;
            liveBlocks += liveNow[i] - live[i];
            savedBytes += savedNow[i] - saved[i];
            live[i] = liveNow[i];
            saved[i] = savedNow[i];
        }
        summary.invalidate();
    }

    /** Returns a counter that increases whenever a segment loses its last live block. */
    public long vacated() {
        return vacated;
    }

    /** Adjusts the count of blocks in changes above the floor at a log offset. */
    void countTail(long at, int change) {
        adjust(tail, of(at), change);
        tailBlocks += change;
    }

    /** Adjusts the bytes of map data at a log offset. Offset 0 is ignored. */
    void countMap(long at, int bytes) {
        if (at != 0) {
            adjust(maps, of(at), bytes);
        }
    }

    /** Adjusts the number of map pages. */
    void countMapPages(int change) {
        mapPages += change;
    }

    /** Adjusts the number of map pages reserved for future old versions. */
    void countReservedPages(int change) {
        reservedPages += change;
    }

    /** Returns the number of pages in all maps. */
    public long mapPages() {
        return mapPages;
    }

    /**
     * Prevents the segments at these offsets from being reused during a read. Offset 0 is ignored.
     */
    public void pin(long... offsets) {
        eachSegment(offsets, segment -> pins[segment]++);
    }

    /** Releases the pins that {@link #pin} took for the same offsets. */
    public void unpin(long... offsets) {
        eachSegment(offsets, this::unpin);
    }

    private void unpin(int segment) {
        pins[segment]--;
        if (pins[segment] == 0 && held[segment] == 0 && generations[segment] < replayFrom) {
            release();
        }
    }

    /** Calls the action once for each run of offsets in the same segment. */
    private void eachSegment(long[] offsets, IntConsumer action) {
        int previous = -1;
        for (long at : offsets) {
            int segment = at == 0 ? previous : of(at);
            if (segment != previous) {
                action.accept(segment);
                previous = segment;
            }
        }
    }
}
