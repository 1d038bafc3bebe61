package io.ashlar.dataplane.store.log.gc;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.task.IncrementalJobs;
import io.ashlar.dataplane.store.log.write.Appender;
import io.ashlar.dataplane.store.log.write.Checkpoint;
import io.ashlar.dataplane.store.log.write.LogTail;
import io.ashlar.dataplane.store.log.write.SpacePolicy;
import java.io.IOException;

/**
 * When to checkpoint and when to clean. Runs a little after each batch of requests; while there is
 * space enough it does no more than a checkpoint now and then.
 */
public final class Housekeeping {

    private static final int PAGES_PER_STEP = 64;

    /** Each of its blocks is looked at, and changes wait for that: about 0.1 ms. */
    private static final int PRUNED_PAGES_PER_STEP = 1;

    private static final long CLEAN_BYTES_PER_STEP = 512 << 10;
    private static final long CLEAN_BYTES_WHEN_SHORT = 4 << 20;

    /** Segments fuller than this are left alone: emptying one gains less than it costs. */
    private static final double MAX_UTILIZATION = 0.85;

    /** The same while requests wait. */
    private static final double MAX_UTILIZATION_WHEN_BLOCKED = 0.97;

    /**
     * A checkpoint that only recycles comes after this part of the usual distance, at the earliest.
     */
    private static final int MIN_INTERVAL_DIVISOR = 8;

    /** It stores no more than this part of what was written since the last. */
    private static final int MAX_COST_DIVISOR = 64;

    /**
     * The cleaner gives up after so many passes over the device without a change of its content.
     */
    private static final int MAX_PASSES = 2;

    private final Device device;
    private final LogTail tail;
    private final SpacePolicy space;
    private final Checkpoint checkpoint;
    private final Cleaner cleaner;
    private final Compaction compaction;
    private final Appender appender;
    private final long checkpointBytes;

    private int cleared;
    private long logBytes;

    /** Segments that the cleaner has begun since a request last changed what is live. */
    private long picked;

    private long progressAtCheckpoint;
    private long vacatedAtCheckpoint;

    public Housekeeping(
            Device device,
            LogTail tail,
            SpacePolicy space,
            Checkpoint checkpoint,
            Appender appender,
            long checkpointBytes) {
        this.device = device;
        this.tail = tail;
        this.space = space;
        this.checkpoint = checkpoint;
        this.appender = appender;
        this.cleaner = new Cleaner(device, tail, appender);
        this.compaction = new Compaction(device.segments, tail, space, cleaner);
        this.checkpointBytes = checkpointBytes;
    }

    public Compaction compaction() {
        return compaction;
    }

    /** Bytes that cleaning has appended anew. */
    public long cleanedBytes() {
        return cleaner.movedBytes();
    }

    /** A request was appended: cleaning may gain space again. */
    public void appended() {
        picked = 0;
    }

    /**
     * A change above the floor is moved as a whole. Long ones leave as much of a small segment
     * unused after the move as before it, so the cleaner would move them for ever.
     */
    private boolean cleaningIsFutile() {
        return picked >= (long) MAX_PASSES * device.segments.count();
    }

    /** Gives up the blocks of a dropped mirror, a little with each step. */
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

    /** Gives up what snapshots needed that are gone. */
    private void pruneSome() {
        if (!device.needingPrune.isEmpty() && !checkpoint.storing()) {
            if (device.needingPrune.getFirst().prune(PRUNED_PAGES_PER_STEP)) {
                appender.changed();
            }
        }
    }

    /** Whether space comes back that nothing needs any more. */
    public boolean reclaiming() {
        return !device.dropped.isEmpty() || !device.needingPrune.isEmpty();
    }

    /** Whether {@link #step} has something to do now. */
    public boolean busy() {
        return reclaiming()
                || checkpoint.storing()
                || (cleaner.active() && space.isShort())
                || compacts();
    }

    private boolean compacts() {
        return compaction.busy() && !checkpoint.running();
    }

    /** Whether space may yet be gained without anybody dropping or trimming anything. */
    public boolean mayGain() {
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

    /** Differs when a checkpoint may free something that the one before could not. */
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
     * Does a little.
     *
     * @param written bytes that went to the log since the last time
     * @param needed whether requests wait for space
     */
    public void step(long written, boolean needed) throws IOException {
        logBytes += written;
        if (reclaiming()) {
            picked = 0;
        }
        clearSome();
        pruneSome();
        if (needed || space.isShort()) {
            gainSpace(needed ? MAX_UTILIZATION_WHEN_BLOCKED : MAX_UTILIZATION);
        } else if (compacts() && compaction.step(() -> progressed() ? emptied() : 0)) {
            begin();
        }
        boolean due = logBytes >= checkpointBytes || space.needsCheckpoint() || recycles();
        if (!checkpoint.running() && ((due && progressed()) || device.cache.needsCheckpoint())) {
            begin();
        }
        if (checkpoint.storing()) {
            checkpoint.step(PAGES_PER_STEP);
        }
    }

    /**
     * Whether a checkpoint would free a segment at little cost. The page cache still has that one's
     * memory, and writing there costs a third of writing to new memory. Maps that lie there are no
     * obstacle: they name blocks beside them, and move when those are overwritten.
     */
    private boolean recycles() {
        long cost = (long) device.cache.dirty() * Blocks.SIZE;
        return device.segments.vacated() != vacatedAtCheckpoint
                && logBytes
                        >= Math.max(
                                checkpointBytes / MIN_INTERVAL_DIVISOR, cost * MAX_COST_DIVISOR);
    }

    private void gainSpace(double full) throws IOException {
        if (cleaner.active()) {
            cleaner.step(budget());
            return;
        }
        int emptied = emptied();
        boolean mayBegin = emptied > 0 && !checkpoint.running() && progressed();
        if (mayBegin && emptied >= space.emptiedBeforeCheckpoint()) {
            begin();
        } else if (!cleaningIsFutile()
                && cleaner.pick(Math.min(full, space.maxVictimUtilization()))) {
            picked++;
            cleaner.step(budget());
        } else if (mayBegin) {
            begin();
        }
    }

    /** Never so much that the cleaner fills more than one segment before space is looked at. */
    private long budget() {
        long bytes = space.isVeryShort() ? CLEAN_BYTES_WHEN_SHORT : CLEAN_BYTES_PER_STEP;
        return Math.min(bytes, device.segments.segmentBytes() / 4);
    }

    private void begin() {
        logBytes = 0;
        progressAtCheckpoint = progress();
        vacatedAtCheckpoint = device.segments.vacated();
        checkpoint.begin();
    }
}
