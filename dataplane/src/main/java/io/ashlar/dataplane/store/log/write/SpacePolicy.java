package io.ashlar.dataplane.store.log.write;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.state.MapIndex;
import io.ashlar.dataplane.store.log.state.MapPageCache;
import io.ashlar.dataplane.store.log.state.Segments;

/**
 * Decides whether the device has space for a record, and reports the device's free space. Runs on
 * the device thread.
 *
 * <p>Some segments are reserved, and cannot be used for new data, so that trims, zeroing, repairs,
 * garbage collection and checkpoints can always proceed (protocol.md, guarantee P8). Live data may
 * fill 13/16 of the other segments, or more on a large device ({@link PoolSizing}). At a higher
 * utilization, write amplification would be large, and storing the changed block maps would use as
 * much space as garbage collection frees.
 *
 * <p>The device reports less free space than it really has; the difference is the margin. A
 * coordinator checks the reported space before it gives a write a sequence number, but other
 * volumes may consume that space while the write is in flight. Refusing the write at that point
 * would disrupt its volume, so such writes are stored in the margin. Resync copies may not use the
 * margin.
 */
public final class SpacePolicy {

    private static final int CLEANER_SEGMENTS = 3;

    /**
     * The number of reserved segments that only garbage collection and checkpoints may use. Even
     * trims, zeroing and repairs must leave them free.
     */
    private static final int CLEANER_ONLY_SEGMENTS = 2;

    /** The margin is the capacity divided by this, up to {@link #LARGEST_MARGIN}. */
    private static final int MARGIN_DIVISOR = 32;

    /**
     * The largest margin. It is enough for 256 volumes that each have a change of the maximum size
     * in flight, with each change counted twice.
     */
    private static final long LARGEST_MARGIN = 512L << 20;

    /** The log bytes needed to move a block: its data, tag and entry, and a header. */
    private static final long BLOCK_COST = Blocks.SIZE + 128;

    /** The log bytes that an index part needs in addition to its entries. */
    private static final long PART_COST = 128;

    private static final long MAX_PART_BYTES = (long) MapIndex.PAGES * MapIndex.STORED_BYTES;

    /** The fraction of a segment that may stay unused because the next record does not fit. */
    private static final double WASTE = 0.15;

    private static final double WORTH_CLEANING = 0.85;
    private static final long LARGEST_HEADROOM = 1L << 30;

    /**
     * The most emptied segments that are expected to wait for a checkpoint. On a large device, the
     * regular checkpoints come long before {@link #emptiedBeforeCheckpoint} is reached.
     */
    private static final int MAX_EMPTIED = 16;

    private static final long NOT_STUCK = -1;

    private final Segments segments;
    private final LogTail tail;
    private final MapPageCache maps;
    private final PoolSizing sizing;
    private final int reserve;
    private final long margin;
    private long keptWhenStuck = NOT_STUCK;
    private boolean hasHeadroom = true;

    public SpacePolicy(Segments segments, LogTail tail, MapPageCache maps, long checkpointBytes) {
        this.sizing = PoolSizing.of(segments.segmentBytes(), checkpointBytes);
        this.segments = segments;
        this.tail = tail;
        this.maps = maps;
        this.reserve = CLEANER_SEGMENTS + sizing.pool(segments.count(), 64);
        this.margin = margin(segments);
    }

    /**
     * Returns whether the log has space for a record now, while leaving enough for the next
     * checkpoint and the reserve.
     */
    public boolean fits(RecordType type, long paddedBytes) {
        long remaining = paddedBytes <= tail.remainingBytes() ? tail.remainingBytes() : 0;
        long behind = bytesOf(segments.free()) + remaining - paddedBytes - checkpointBytes();
        return behind >= bytesOf(heldBack(type));
    }

    private int heldBack(RecordType type) {
        return switch (type) {
            case WRITE, COPY -> reserve - 1; // the current segment counts as one
            case ZERO, RESYNC, REPAIR, CUT, KEEP, COALESCE, COPY_ZEROS -> CLEANER_ONLY_SEGMENTS;
            case RELOCATE, TAIL, MAP_PAGE, MAP_CHANGES, MAP_INDEX -> 0;
        };
    }

    private long bytesOf(int count) {
        return (long) count * segments.segmentBytes();
    }

    /** Returns the log bytes that the next checkpoint needs for the dirty map pages. */
    private long checkpointBytes() {
        long parts = maps.maxDirtyParts();
        long all = parts * PART_COST + segments.mapPages() * MapIndex.STORED_BYTES;
        return maps.dirty() * BLOCK_COST + Math.min(all, parts * (PART_COST + MAX_PART_BYTES));
    }

    /**
     * Returns the number of free segments to preallocate in the file system. They cover the
     * reserve, the next checkpoint, and the changes in flight when the file system fills up.
     */
    public int segmentsToPreallocate() {
        return reserve + 1 + (int) ((margin + checkpointBytes()) / segments.segmentBytes() + 1);
    }

    /**
     * Reserves file system space for the changes in flight and for garbage collection. This is
     * needed on a copy-on-write file system, where even writing to a free segment takes new space.
     * While that reserve is incomplete, the device reports no free space.
     */
    public void keepHeadroom(DeviceFile log) {
        hasHeadroom = log.keepHeadroom(headroomBytes(segments));
    }

    /** Returns whether the file system refuses space that is within the device's capacity. */
    boolean isFileSystemFull() {
        return !hasHeadroom || segments.count() < segments.planned();
    }

    /** Returns the size of the reserve of {@link #keepHeadroom}. */
    public static long headroomBytes(Segments segments) {
        return Math.min(margin(segments) + segments.start(CLEANER_SEGMENTS + 1), LARGEST_HEADROOM);
    }

    private static long margin(Segments segments) {
        return Math.min(segments.start(segments.planned()) / MARGIN_DIVISOR, LARGEST_MARGIN);
    }

    /**
     * Returns whether the limit on live data allows a record. If the file system has filled up, all
     * client writes are admitted, because the device still reported free space when their
     * coordinators sent them.
     *
     * @param liveBytesAdded the live bytes that the record adds
     */
    public boolean admits(RecordType type, long liveBytesAdded) {
        return switch (type) {
            case WRITE ->
                    segments.count() < segments.planned() || admittedBytes() >= liveBytesAdded;
            case COPY -> hasHeadroom && (liveBytesAdded == 0 || availableBytes() >= liveBytesAdded);
            case ZERO, RESYNC, REPAIR, CUT, KEEP, COALESCE, COPY_ZEROS -> true;
            case RELOCATE, TAIL, MAP_PAGE, MAP_CHANGES, MAP_INDEX -> true;
        };
    }

    /** Returns whether the record could fit after ideal cleaning. If not, waiting is pointless. */
    public boolean couldFit(RecordType type, long paddedBytes) {
        long most = (long) (segments.count() - heldBack(type)) * tail.maxRecordBytes();
        return type != RecordType.WRITE
                || segments.count() == segments.planned()
                || segments.keptBlocks() * BLOCK_COST + paddedBytes <= most;
    }

    /**
     * Records that a change did not fit and cleaning gains nothing. The device then reports no free
     * space until a segment is freed or a segment's worth of data is deleted. Otherwise each volume
     * would find out only through a refused write.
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

    /**
     * Returns the target size of the log in segments, called its front. It is enough to hold the
     * live data in half-full segments, plus a few segments for cleaning.
     */
    public int front() {
        long loose = 2 * segments.keptBlocks() * BLOCK_COST / tail.maxRecordBytes();
        return (int) Math.min(segments.planned(), loose + CLEANER_SEGMENTS + 1);
    }

    /** Returns whether free segments are so few that emptied ones should be freed. */
    public boolean isShort() {
        return segments.free() < targetSegments();
    }

    /** Returns whether writes may soon have to wait for the cleaner. */
    public boolean isVeryShort() {
        return segments.free() <= veryShortSegments();
    }

    private int veryShortSegments() {
        return reserve + sizing.pool(segments.count(), 128);
    }

    /**
     * Returns how many bytes the cleaner should gain for each byte that clients write. It is 0
     * while the free and the emptied segments together reach the target, and grows linearly below
     * it. Under a steady load it settles near 1.
     */
    public double shortage(int emptied) {
        return Math.max(0, targetSegments() - segments.free() - emptied) / (double) rampSegments();
    }

    /**
     * At a shortage of 1, the target leaves one ramp of segments for the writes during a
     * checkpoint, before space is very short. The limit of a quarter matters only on tiny devices.
     */
    private int targetSegments() {
        int emptied = Math.min(emptiedBeforeCheckpoint(), MAX_EMPTIED);
        return Math.min(segments.count() / 4, veryShortSegments() + emptied + 2 * rampSegments());
    }

    /** Returns the number of segments over which the shortage grows by 1. */
    private int rampSegments() {
        return sizing.pool(segments.count(), 64);
    }

    /**
     * Returns the highest utilization of a segment that there is enough free space to clean, or a
     * negative number if no segment can be cleaned. Before the segment is freed, the log must take
     * its live blocks, the map pages that moving them makes dirty, and the map pages that are
     * stored in it.
     */
    public double maxVictimUtilization() {
        double spare = bytesOf(segments.free()) + tail.remainingBytes() - checkpointBytes();
        return spare / segments.segmentBytes() - 1 - WASTE;
    }

    /** Returns the utilization above which cleaning a segment costs more than it gains. */
    public double worthCleaningUtilization() {
        return WORTH_CLEANING + sizing.extraFill(segments.count());
    }

    /** Returns whether storing the dirty map pages would take over half of the free segments. */
    public boolean needsCheckpoint() {
        return checkpointBytes() * 2 > bytesOf(Math.max(1, segments.free() - 1));
    }

    /** Returns the number of segments to clean before one checkpoint frees them together. */
    public int emptiedBeforeCheckpoint() {
        return sizing.pool(segments.count(), 32);
    }

    /** Returns the reported free space in bytes of block data, excluding the margin. */
    public long availableBytes() {
        return Math.max(0, withMarginBytes() - margin);
    }

    /** Like {@link #availableBytes}, but including what is left of the margin. */
    long withMarginBytes() {
        return stuck() || !hasHeadroom ? 0 : Math.max(0, admittedBytes());
    }

    /** Returns the share of the space for block data that is used or reserved, from 0 to 1. */
    double fill(long reservedBytes) {
        long live = segments.liveBytes();
        return Math.min(
                1, (live + reservedBytes) / Math.max(1.0, (double) (live + availableBytes())));
    }

    /**
     * Returns whether the cleaner must give up its victim to leave space for a checkpoint. A
     * segment with compressed blocks can change more map pages than {@link #maxVictimUtilization}
     * allows for.
     */
    public boolean stopsCleaning() {
        return segments.savedBytes() > 0 && !fits(RecordType.RELOCATE, segments.segmentBytes() / 2);
    }

    /**
     * Returns whether a returning mirror may still borrow from the margin, until its copies are
     * compressed.
     */
    public boolean hasHalfOfMargin() {
        return admittedBytes() >= margin / 2;
    }

    long marginBytes() {
        return margin;
    }

    /** Returns the number of map pages for old versions that can be reserved outside the margin. */
    public long availablePages() {
        return Segments.pagesOf(availableBytes() >> Blocks.SHIFT);
    }

    /** Returns the free space including the margin. It is negative if the limit is exceeded. */
    private long admittedBytes() {
        long usable =
                sizing.liveLimit(
                        segments.count(),
                        (long) (segments.count() - reserve) * tail.maxRecordBytes());
        long available = usable - segments.keptBlocks() * BLOCK_COST;
        return available / BLOCK_COST * Blocks.SIZE;
    }
}
