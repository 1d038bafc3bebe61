package io.ashlar.dataplane.store.log.write;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.state.MapIndex;
import io.ashlar.dataplane.store.log.state.MapPageCache;
import io.ashlar.dataplane.store.log.state.Segments;

/**
 * Who may still append. Of the segments, some are held back from new data, so that trims, zeros,
 * repairs and above all the cleaner and its checkpoints always go on (P8). Of the rest three
 * sixteenths stay dead or free: with fewer, every write would cost the moving of many, and storing
 * the maps that the cleaner changes as much as it gains.
 *
 * <p>Less is told than is admitted. A change that has its seq cannot be refused any more without
 * harm to its volume, and while it was on its way other volumes' changes and the maps of all of
 * them took of the same room: the margin is theirs. Copies to a returning mirror stay out of it.
 */
public final class SpacePolicy {

    private static final int CLEANER_SEGMENTS = 3;

    /** Of those, what trims, zeros and repairs leave alone, too. */
    private static final int CLEANER_ONLY_SEGMENTS = 2;

    /** The margin is this part of the capacity, but for very large devices. */
    private static final int MARGIN_DIVISOR = 32;

    /** Enough for 256 volumes with the longest change on its way, each counted twice. */
    private static final long LARGEST_MARGIN = 512L << 20;

    /** What a block costs in the log when it is moved: itself, its entry, its share of a header. */
    private static final long BLOCK_COST = Blocks.SIZE + 128;

    /** What a part of an index costs beside what it says of its pages. */
    private static final long PART_COST = 128;

    private static final long MAX_PART_BYTES = (long) MapIndex.PAGES * MapIndex.STORED_BYTES;

    /** The part of a segment that may stay unused, because the next record is longer. */
    private static final double WASTE = 0.15;

    private static final long LARGEST_HEADROOM = 1L << 30;

    private static final long NOT_STUCK = -1;

    private final Segments segments;
    private final LogTail tail;
    private final MapPageCache maps;
    private final int reserve;
    private final long margin;
    private long keptWhenStuck = NOT_STUCK;
    private boolean hasHeadroom = true;

    public SpacePolicy(Segments segments, LogTail tail, MapPageCache maps) {
        this.segments = segments;
        this.tail = tail;
        this.maps = maps;
        this.reserve = CLEANER_SEGMENTS + Math.max(1, segments.count() / 64);
        long capacity = (long) segments.count() * segments.segmentBytes();
        this.margin = Math.min(capacity / MARGIN_DIVISOR, LARGEST_MARGIN);
    }

    /**
     * Whether there is space for a record of this padded length, and behind it what the next
     * checkpoint stores and what is held back.
     */
    public boolean fits(RecordType type, long paddedBytes) {
        long remaining = paddedBytes <= tail.remainingBytes() ? tail.remainingBytes() : 0;
        long behind = bytesOf(segments.free()) + remaining - paddedBytes - checkpointBytes();
        return behind >= bytesOf(heldBack(type));
    }

    private int heldBack(RecordType type) {
        return switch (type) {
            case WRITE, COPY -> reserve - 1; // the last one was free when it was begun
            case ZERO, RESYNC, REPAIR, CUT, KEEP -> CLEANER_ONLY_SEGMENTS;
            case RELOCATE, TAIL, MAP_PAGE, MAP_CHANGES, MAP_INDEX -> 0;
        };
    }

    private long bytesOf(int count) {
        return (long) count * segments.segmentBytes();
    }

    /** What storing all pages that differ from what is stored will take. */
    private long checkpointBytes() {
        long parts = maps.maxDirtyParts();
        long all = parts * PART_COST + segments.mapPages() * MapIndex.STORED_BYTES;
        return maps.dirty() * BLOCK_COST + Math.min(all, parts * (PART_COST + MAX_PART_BYTES));
    }

    /**
     * How many free segments must be there whatever the file system has left: what is held back,
     * what the next checkpoint stores, and what changes take that were on their way when it ran
     * out.
     */
    public int segmentsToPreallocate() {
        return reserve + 1 + (int) ((margin + checkpointBytes()) / segments.segmentBytes() + 1);
    }

    /**
     * On a copy-on-write file system free segments are no free space. There the device keeps enough
     * for the changes in flight and the cleaner, and is full while any of that is missing.
     */
    public void keepHeadroom(DeviceFile log) {
        long bytes = margin + bytesOf(CLEANER_SEGMENTS + 1);
        hasHeadroom = log.keepHeadroom(Math.min(bytes, LARGEST_HEADROOM));
    }

    /**
     * Whether what is live leaves room for a record. Where the file system ran out, those that come
     * were admitted before.
     *
     * @param liveBytesAdded bytes of the blocks that will be live by it and were not before
     */
    public boolean admits(RecordType type, long liveBytesAdded) {
        return switch (type) {
            case WRITE ->
                    segments.count() < segments.planned() || admittedBytes() >= liveBytesAdded;
            case COPY -> hasHeadroom && (liveBytesAdded == 0 || availableBytes() >= liveBytesAdded);
            case ZERO, RESYNC, REPAIR, CUT, KEEP -> true;
            case RELOCATE, TAIL, MAP_PAGE, MAP_CHANGES, MAP_INDEX -> true;
        };
    }

    /** Whether it could fit if cleaning gained all there is: else it need not wait for that. */
    public boolean couldFit(RecordType type, long paddedBytes) {
        long most = (long) (segments.count() - heldBack(type)) * tail.maxRecordBytes();
        return type != RecordType.WRITE
                || segments.count() == segments.planned()
                || segments.keptBlocks() * BLOCK_COST + paddedBytes <= most;
    }

    /**
     * A change found no segment, and cleaning gains none: until one is free, or as much as one
     * holds was given back, there is no room, whatever the counts say. Else each volume would learn
     * of it by a refusal of its own.
     */
    public void markStuck() {
        keptWhenStuck = segments.keptBlocks();
    }

    private boolean stuck() {
        long given = keptWhenStuck - segments.keptBlocks();
        if (segments.free() > reserve || given * Blocks.SIZE >= segments.segmentBytes()) {
            keptWhenStuck = NOT_STUCK;
        }
        return keptWhenStuck != NOT_STUCK;
    }

    /** How many segments hold what is live with ease: each half full, and a few to clean into. */
    public int front() {
        long loose = 2 * segments.keptBlocks() * BLOCK_COST / tail.maxRecordBytes();
        return (int) Math.min(segments.planned(), loose + CLEANER_SEGMENTS + 1);
    }

    /** Whether cleaning is due. */
    public boolean isShort() {
        return segments.free() < reserve + Math.max(2, segments.count() / 32);
    }

    /** Whether a write may soon have to wait for the cleaner. */
    public boolean isVeryShort() {
        return segments.free() <= reserve + Math.max(1, segments.count() / 128);
    }

    /**
     * How full a segment may be that the cleaner begins to empty, as a part of it; below 0 if there
     * is space for none. It appends what is live, of which each block may belong to another page of
     * a map, and has the pages of maps stored anew that fill the rest; all this must find space
     * before the segment is free.
     */
    public double maxVictimUtilization() {
        double spare = bytesOf(segments.free()) + tail.remainingBytes() - checkpointBytes();
        return spare / segments.segmentBytes() - 1 - WASTE;
    }

    /** Whether so many pages wait to be stored that they take much of what is free. */
    public boolean needsCheckpoint() {
        return checkpointBytes() * 2 > bytesOf(Math.max(1, segments.free() - 1));
    }

    /** How many segments are emptied before a checkpoint frees them together. */
    public int emptiedBeforeCheckpoint() {
        return Math.max(1, segments.count() / 32);
    }

    /** Bytes of blocks that mirrors may still be given before the device is full. */
    public long availableBytes() {
        return stuck() || !hasHeadroom ? 0 : Math.max(0, admittedBytes() - margin);
    }

    /** For how many pages of old versions room can be set aside, the margin left alone. */
    public long availablePages() {
        return Segments.pagesOf(availableBytes() >> Blocks.SHIFT);
    }

    /** Bytes of blocks for which there is room, the margin included; negative if overdrawn. */
    private long admittedBytes() {
        long usable = (long) (segments.count() - reserve) * tail.maxRecordBytes() / 16 * 13;
        long available = usable - segments.keptBlocks() * BLOCK_COST;
        return available / BLOCK_COST * Blocks.SIZE;
    }
}
