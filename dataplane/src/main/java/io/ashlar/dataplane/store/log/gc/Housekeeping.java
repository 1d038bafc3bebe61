package io.ashlar.dataplane.store.log.gc;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.task.IncrementalJobs;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import io.ashlar.dataplane.store.log.write.Appender;
import io.ashlar.dataplane.store.log.write.Checkpoint;
import io.ashlar.dataplane.store.log.write.Durability;
import io.ashlar.dataplane.store.log.write.LogTail;
import io.ashlar.dataplane.store.log.write.SpacePolicy;
import java.io.IOException;

/**
 * Schedules a device's background work: checkpoints, garbage collection, and freeing the space of
 * deleted mirrors and snapshots. It does one step on the device thread after each batch of
 * requests. Garbage collection runs only when few segments are free, or to compact the log before
 * the file is truncated. It is paced by the clients' writes ({@link CleaningDebt}), and runs at
 * full speed only if space becomes very short nevertheless.
 */
public final class Housekeeping {

    private static final int PAGES_PER_STEP = 64;

    /** Pruning a page examines each block, and delays writes by about 0.1 ms. */
    private static final int PRUNED_PAGES_PER_STEP = 1;

    private static final int MERGED_PAGES_PER_STEP = 8;

    /** A step begins no further merge after this many disk reads. One may search every layer. */
    private static final int MAX_MERGE_FETCHES = 24;

    private static final int CHUNK_BYTES = 1 << 20;
    private static final long CLEAN_BYTES_PER_STEP = 512 << 10;
    private static final long CLEAN_BYTES_WHEN_SHORT = 4 << 20;

    /** The highest utilization of a segment that is cleaned while requests wait for space. */
    private static final double MAX_UTILIZATION_WHEN_BLOCKED = 0.97;

    /** An early checkpoint comes after at least an eighth of the normal interval. */
    private static final int MIN_INTERVAL_DIVISOR = 8;

    /** An early checkpoint may store at most 1/64 of the bytes written since the last one. */
    private static final int MAX_COST_DIVISOR = 64;

    /** Beyond this shortage, space would be very short before a checkpoint is worth starting. */
    private static final double MAX_SHORTAGE = 2;

    /** The cleaner stops after this many passes over the device without a new record. */
    private static final int MAX_PASSES = 2;

    private final Device device;
    private final LogTail tail;
    private final SpacePolicy space;
    private final Checkpoint checkpoint;
    private final Cleaner cleaner;
    private final Compaction compaction;
    private final TagConversion conversion;
    private final Appender appender;
    private final long checkpointBytes;

    private final CleaningDebt debt = new CleaningDebt();

    private int cleared;
    private long logBytes;

    /** The log bytes that requests have appended since the previous step. */
    private long appendedBytes;

    /** The number of victims picked since a request last changed the live data. */
    private long picked;

    private long progressAtCheckpoint;
    private long vacatedAtCheckpoint;
    private int emptiedAtCheckpoint;

    public Housekeeping(
            Device device,
            LogTail tail,
            SpacePolicy space,
            Checkpoint checkpoint,
            Appender appender,
            Durability durability,
            IoTaskRunner ioTasks,
            long checkpointBytes) {
        this.device = device;
        this.tail = tail;
        this.space = space;
        this.checkpoint = checkpoint;
        this.appender = appender;
        this.cleaner =
                new Cleaner(device, tail, appender, ioTasks, CHUNK_BYTES, space::stopsCleaning);
        this.compaction = new Compaction(device.segments, tail, space, cleaner);
        this.conversion = new TagConversion(device, tail, space, durability, cleaner);
        this.checkpointBytes = checkpointBytes;
    }

    public Compaction compaction() {
        return compaction;
    }

    public TagConversion conversion() {
        return conversion;
    }

    /** Returns the bytes that the cleaner has moved. */
    public long cleanedBytes() {
        return cleaner.movedBytes();
    }

    /** Called after a request appended {@code bytes}. Cleaning may then gain space again. */
    public void appended(long bytes) {
        appendedBytes += bytes;
        picked = 0;
    }

    /** Counts map pages that a recovery would read again towards the next checkpoint. */
    public void examined(long pages) {
        logBytes += pages * Blocks.SIZE;
    }

    /**
     * Returns whether cleaning has stopped gaining space, which would be a livelock. This can
     * happen because a change above the floor is moved as one whole record. If segments are small,
     * a long record leaves as much of its new segment unused as it did of the old one.
     */
    private boolean cleaningIsFutile() {
        return picked >= (long) MAX_PASSES * device.segments.count();
    }

    /** Schedules reclaiming the blocks of a dropped mirror's map. */
    public void clear(BlockMap map) {
        device.dropped.add(map);
        picked = 0;
        clearSome();
    }

    private void clearSome() {
        BlockMap map = device.dropped.peek();
        if (map != null && !checkpoint.storing()) {
            cleared = map.clear(cleared, IncrementalJobs.PAGES);
            if (cleared == map.pages()) {
                cleared = 0;
                device.dropped.remove();
                appender.changed();
            }
        }
    }

    /** Frees some old versions that only deleted snapshots needed. */
    private void pruneSome() {
        if (prunes() && device.needingPrune.getFirst().prune(PRUNED_PAGES_PER_STEP)) {
            appender.changed();
        }
    }

    /** Like a write, pruning waits for a checkpoint when the whole map cache is dirty. */
    private boolean prunes() {
        return !device.needingPrune.isEmpty() && !checkpoint.storing() && !device.cache.full();
    }

    /** A merge makes another page dirty, as a write does. */
    private boolean merges() {
        return !device.needingMerge.isEmpty()
                && !checkpoint.storing()
                && !device.cache.full()
                && space.fits(RecordType.WRITE, Blocks.SIZE);
    }

    /** A recount may find more damaged pages, which become dirty. */
    private boolean recounts() {
        return device.recount.pending() && !checkpoint.storing() && !device.cache.full();
    }

    /** Returns whether space of dropped mirrors or deleted snapshots is being reclaimed. */
    public boolean reclaiming() {
        return !device.dropped.isEmpty() || !device.needingPrune.isEmpty();
    }

    /** Returns whether {@link #step} has work now. */
    public boolean busy() {
        return !device.dropped.isEmpty()
                || prunes()
                || merges()
                || recounts()
                || checkpoint.storing()
                || (cleaner.active() && space.isVeryShort() && !yieldsToWrites())
                || cleans()
                || compacts()
                || converts();
    }

    private boolean cleans() {
        return debt.isDue() && (!cleaner.awaitsRead() || isBehind()) && !yieldsToWrites();
    }

    /** Returns whether paced cleaning must block on its reads, or the clients would outrun it. */
    private boolean isBehind() {
        return space.shortage(emptied()) >= MAX_SHORTAGE;
    }

    /**
     * Returns whether the last free segments are left to the writes, because the running checkpoint
     * is about to free enough. More cleaning would fill them, and slow the checkpoint's sync.
     */
    private boolean yieldsToWrites() {
        return checkpoint.running()
                && space.isVeryShort()
                && emptiedAtCheckpoint >= space.emptiedBeforeCheckpoint();
    }

    private boolean compacts() {
        return compaction.busy() && !checkpoint.running();
    }

    private boolean converts() {
        return conversion.busy() && !checkpoint.running();
    }

    /** Returns whether background work can still free space, without a further delete or trim. */
    public boolean mayGain() {
        return cleaner.pinsSegment() || mayGainWithoutRead();
    }

    /** Returns whether nothing can free space until a read of the cleaner completes. */
    public boolean awaitsRead() {
        return cleaner.pinsSegment() && !mayGainWithoutRead();
    }

    private boolean mayGainWithoutRead() {
        return reclaiming()
                || checkpoint.running()
                || (progressed() && emptied() > 0)
                || cleaner.active()
                || (!cleaningIsFutile()
                        && cleaner.mayPick(
                                Math.min(
                                        MAX_UTILIZATION_WHEN_BLOCKED,
                                        space.maxVictimUtilization())));
    }

    /** Returns a counter that changes when a checkpoint may free more than the previous one. */
    private long progress() {
        return appender.changes() + tail.position().generation();
    }

    private boolean progressed() {
        return progress() != progressAtCheckpoint;
    }

    private int emptied() {
        return device.segments.emptied(tail.position().generation());
    }

    /**
     * Does one step of background work.
     *
     * @param written the bytes written to the log since the previous step
     * @param needed whether requests are waiting for space
     * @param mayClean whether this thread may block on the cleaner's reads
     */
    public void step(long written, boolean needed, boolean mayClean) throws IOException {
        logBytes += written;
        if (reclaiming()) {
            picked = 0;
        }
        clearSome();
        pruneSome();
        if (mayClean) {
            long fetches = device.cache.fetches() + MAX_MERGE_FETCHES;
            for (int left = MERGED_PAGES_PER_STEP;
                    left > 0 && merges() && device.cache.fetches() < fetches;
                    left--) {
                device.needingMerge.getFirst().mergeNext();
                appender.changed();
            }
            if (recounts() && device.recount.step()) {
                picked = 0;
                appender.changed();
            }
            clean(needed);
        }
        debt.written(appendedBytes, space.shortage(emptied()));
        appendedBytes = 0;
        boolean due =
                logBytes >= checkpointBytes
                        || space.needsCheckpoint()
                        || recycles()
                        || (space.isShort() && emptied() >= space.emptiedBeforeCheckpoint());
        if (!checkpoint.running() && ((due && progressed()) || device.cache.needsCheckpoint())) {
            begin();
        }
        if (checkpoint.storing()) {
            checkpoint.step(PAGES_PER_STEP);
        }
    }

    /**
     * Returns whether an early checkpoint would free a segment at little cost. Reusing a segment
     * soon pays off, because its file pages are still in the page cache, and overwriting them costs
     * a third as much as allocating new ones. Block map pages that are stored in the segment do not
     * keep it in use for long: they describe nearby blocks, and are stored again when those blocks
     * are overwritten.
     */
    private boolean recycles() {
        long cost = (long) device.cache.dirty() * Blocks.SIZE;
        return device.segments.vacated() != vacatedAtCheckpoint
                && logBytes
                        >= Math.max(
                                checkpointBytes / MIN_INTERVAL_DIVISOR, cost * MAX_COST_DIVISOR);
    }

    private void clean(boolean needed) throws IOException {
        if (yieldsToWrites()) {
            return;
        }
        if (needed || space.isVeryShort()) {
            debt.cancel();
            gainSpace(needed ? MAX_UTILIZATION_WHEN_BLOCKED : space.worthCleaningUtilization());
        } else if (cleans()) {
            payDebt();
        } else if (compacts()) {
            if (compaction.step(() -> progressed() ? emptied() : 0)) {
                begin();
            }
        } else if (converts()) {
            conversion.step();
        }
    }

    private void payDebt() throws IOException {
        if (cleaner.active() || pick(space.worthCleaningUtilization())) {
            double utilization = cleaner.victimUtilization();
            long passed = cleaner.step(budget(), debt.victimBytes(utilization), isBehind());
            debt.cleaned(passed, utilization);
        } else {
            debt.cancel();
        }
    }

    private boolean pick(double full) {
        boolean found =
                !cleaningIsFutile() && cleaner.pick(Math.min(full, space.maxVictimUtilization()));
        picked += found ? 1 : 0;
        return found;
    }

    /** Cleans at full speed, and does not wait for prefetches. */
    private void gainSpace(double full) throws IOException {
        if (cleaner.active()) {
            cleaner.step(budget());
            return;
        }
        int emptied = emptied();
        boolean mayBegin = emptied > 0 && !checkpoint.running() && progressed();
        if (mayBegin && emptied >= space.emptiedBeforeCheckpoint()) {
            begin();
        } else if (pick(full)) {
            cleaner.step(budget());
        } else if (mayBegin) {
            begin();
        }
    }

    /**
     * Limits a step, so that the cleaner fills at most one segment before free space is checked
     * again.
     */
    private long budget() {
        long bytes = space.isVeryShort() ? CLEAN_BYTES_WHEN_SHORT : CLEAN_BYTES_PER_STEP;
        return Math.min(bytes, device.segments.segmentBytes() / 4);
    }

    private void begin() {
        logBytes = 0;
        progressAtCheckpoint = progress();
        vacatedAtCheckpoint = device.segments.vacated();
        emptiedAtCheckpoint = emptied();
        checkpoint.begin();
    }
}
