package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.Superblock;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * The segments of a log: which are in use, under which generation, and how many live blocks each
 * holds. Segment {@code i} begins at byte {@code i * segmentBytes} of the log file.
 */
public final class Segments {

    private static final VarHandle GENERATION = MethodHandles.arrayElementVarHandle(long[].class);

    private final int segmentBytes;

    /** Of each segment, 0 while it is free. None is used twice; other threads read them. */
    private final long[] generations;

    /** Of each segment in use, as its header has it. */
    private final long[] salts;

    /** Blocks in each that maps point to now. */
    private final int[] live;

    /** Blocks in each of records that must be kept whole. */
    private final int[] tail;

    /** Bytes in each of stored maps and their indexes. */
    private final int[] maps;

    /** Reads under way in each; above 0 it is not freed. */
    private final int[] pins;

    /** Above 0 for each that the durable root needs; it is not freed. */
    private final int[] held;

    /** The generation in which the cleaner last emptied each. */
    private final long[] cleaned;

    /** How many may be used; fewer than planned while the file system lacks space. */
    private int count;

    /** How many of those are not in use. */
    private int free;

    /** The sum of {@link #live}. */
    private long liveBlocks;

    /** How often a segment has lost its last live block. */
    private long vacated;

    /** The sum of {@link #tail}. */
    private long tailBlocks;

    /** Pages of maps that are stored, or will be at the next checkpoint. */
    private long mapPages;

    /** Pages for which space is kept, because a snapshot may need them. */
    private long reservedPages;

    /** The generation of the durable root's position; no segment from there on is freed. */
    private long replayFrom;

    /** Of all that are or were on the disk. */
    private long highestGeneration;

    public Segments(Superblock superblock) {
        this.segmentBytes = superblock.segmentBytes();
        this.count = superblock.segments();
        this.generations = new long[count];
        this.salts = new long[count];
        this.live = new int[count];
        this.tail = new int[count];
        this.maps = new int[count];
        this.pins = new int[count];
        this.held = new int[count];
        this.cleaned = new long[count];
        this.free = count;
    }

    /** How many there may be now. */
    public int count() {
        return count;
    }

    /** How many there may be while the file system has space for all. */
    public int planned() {
        return generations.length;
    }

    /** Has no more than the first so many, behind which none is in use. */
    public void limit(int maxCount) {
        free += maxCount - count;
        count = maxCount;
    }

    /** One more than the number of the last that is in use. */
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

    /** 0 if the segment is free. */
    public long generation(int segment) {
        return generations[segment];
    }

    /** The same for a place, 0 for none; from any thread. */
    public long generationAt(long at) {
        return at == 0 ? 0 : (long) GENERATION.getAcquire(generations, of(at));
    }

    public long salt(int segment) {
        return salts[segment];
    }

    /**
     * Blocks that the maps point to, the maps' own pages, and the blocks of the records that must
     * be kept whole; what is both live and of such a record counts twice, which errs on the safe
     * side and is little. What else is stored of a page, its changes and its part of an index, is a
     * fifth of it at most.
     */
    public long keptBlocks() {
        return liveBlocks + tailBlocks + blocksOf(mapPages + reservedPages);
    }

    /** What so many pages of maps take in the log. */
    public static long blocksOf(long pages) {
        return pages + pages / 5;
    }

    /** How many pages of maps find room in so many blocks of the log. */
    public static long pagesOf(long blocks) {
        return blocks / 6 * 5;
    }

    /** Bytes of blocks that maps point to. */
    public long liveBytes() {
        return liveBlocks << Blocks.SHIFT;
    }

    /** Notes a generation that is or was on the disk, so that it is never used again. */
    public void sawGeneration(long generation) {
        highestGeneration = Math.max(highestGeneration, generation);
    }

    public long nextGeneration() {
        return highestGeneration + 1;
    }

    /** The free segment that lies lowest: the file grows no further than it must. */
    public Optional<Integer> lowestFree() {
        for (int i = 0; i < count; i++) {
            if (generations[i] == 0) {
                return Optional.of(i);
            }
        }
        return Optional.empty();
    }

    /** How many of the first so many are free. */
    public int freeBefore(int end) {
        return (int)
                Arrays.stream(generations, 0, Math.min(end, count)).filter(g -> g == 0).count();
    }

    /** From now on what lies in it is of this generation. */
    public void use(int segment, long generation, long salt) {
        free -= generations[segment] == 0 ? 1 : 0;
        generations[segment] = generation;
        VarHandle.fullFence(); // who reads what is written there next sees this too
        salts[segment] = salt;
        sawGeneration(generation);
    }

    /** How many blocks maps point to in each. */
    public int[] liveBlocks() {
        return live.clone();
    }

    /** Those in use, for a checkpoint at whose position so many blocks were live in each. */
    public List<MapRoot.SegmentUse> uses(int[] liveThen) {
        List<MapRoot.SegmentUse> uses = new ArrayList<>();
        for (int i = 0; i < generations.length; i++) {
            if (generations[i] != 0) {
                uses.add(new MapRoot.SegmentUse(i, generations[i], salts[i], liveThen[i], maps[i]));
            }
        }
        return uses;
    }

    /** Takes over what a checkpoint says, before the log behind it is replayed. */
    public void restore(MapRoot root) {
        for (MapRoot.SegmentUse use : root.segments()) {
            use(use.index(), use.generation(), use.salt());
            live[use.index()] = use.live();
            liveBlocks += use.live();
            maps[use.index()] = use.maps();
        }
        checkpointed(root);
    }

    /**
     * A root is durable: frees the segments before its position that it needs nothing of. Judged by
     * the root and not by the maps of now: what emptied a segment since may yet be lost.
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
            }
        }
    }

    /**
     * Whether the cleaner may empty a segment: closed, not tried before, and at most {@code full}
     * of it in use.
     */
    public boolean cleanable(int segment, long now, double full) {
        long generation = generations[segment];
        return generation != 0
                && generation < now
                && cleaned[segment] != generation
                && used(segment) > 0
                && used(segment) <= full;
    }

    /** The part of a segment that is in use, about. */
    public double used(int segment) {
        long blocks = (long) live[segment] + tail[segment];
        return Math.min(1, (double) (blocks * Blocks.SIZE + maps[segment]) / segmentBytes);
    }

    /** Notes that all that can be moved out of a segment, as it was used then, was. */
    public void cleaned(int segment, long generation) {
        cleaned[segment] = generation;
    }

    /**
     * How many closed segments wait for a checkpoint to free them: nothing in them is live, and
     * what they hold of maps is to be stored anew.
     */
    public int emptied(long now) {
        int emptied = 0;
        for (int i = 0; i < generations.length; i++) {
            boolean closed = generations[i] != 0 && generations[i] < now;
            boolean left = maps[i] > 0 && cleaned[i] != generations[i];
            emptied += closed && !left && live[i] + tail[i] == 0 ? 1 : 0;
        }
        return emptied;
    }

    /** Counts a block that the map points to, or no longer does; location 0 is none. */
    void count(long at, int change) {
        if (at != 0) {
            live[of(at)] += change;
            liveBlocks += change;
            vacated += live[of(at)] == 0 ? 1 : 0;
        }
    }

    /** Differs once another segment has lost its last live block. */
    public long vacated() {
        return vacated;
    }

    /** Counts the blocks of a record that must be kept whole, or no longer. */
    void countTail(long at, int change) {
        tail[of(at)] += change;
        tailBlocks += change;
    }

    /**
     * Counts bytes of maps and their indexes that are stored at a place, or no longer; 0 is none.
     */
    void countMap(long at, int bytes) {
        if (at != 0) {
            maps[of(at)] += bytes;
        }
    }

    /** Counts pages of maps that are stored, or will be at the next checkpoint. */
    void countMapPages(int change) {
        mapPages += change;
    }

    /** Counts pages for which space is kept, because a snapshot may need them. */
    void countReservedPages(int change) {
        reservedPages += change;
    }

    /** How many pages the maps have. */
    public long mapPages() {
        return mapPages;
    }

    /** Keeps what lies at these places, 0 for none, from being overwritten while it is read. */
    public void pin(long... offsets) {
        eachSegment(offsets, segment -> pins[segment]++);
    }

    /** The read of these places is done. */
    public void unpin(long... offsets) {
        eachSegment(offsets, this::unpin);
    }

    private void unpin(int segment) {
        pins[segment]--;
        if (pins[segment] == 0 && held[segment] == 0 && generations[segment] < replayFrom) {
            release();
        }
    }

    /** Once for places in a row that are in the same segment. */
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
