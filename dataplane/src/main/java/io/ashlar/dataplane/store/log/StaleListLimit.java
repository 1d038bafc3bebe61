package io.ashlar.dataplane.store.log;

import io.ashlar.common.block.BlockSet;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.ResyncSize;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MirrorState;

/**
 * Limits the resyncs that a device receives at the same time, from however many coordinators. Each
 * has a list of stale blocks, which takes memory and is part of every checkpoint. Unfinished lists
 * may never shrink, so one more is accepted whenever nothing was copied for a while. Runs on the
 * device thread.
 */
final class StaleListLimit {

    /** Eight full extents of the default size. That is more than one coordinator starts. */
    private static final int MAX_PAGES = 8 << 14;

    static final int STALL_SECONDS = 30;

    private final Device device;
    private long seconds;
    private long advancedAt;
    private long attemptedAt;
    private long refusedAt;
    private volatile boolean refusing;

    StaleListLimit(Device device) {
        this.device = device;
    }

    /** Called once a second. */
    void tick() {
        seconds++;
        if (seconds - refusedAt >= STALL_SECONDS) {
            refusing = false;
        }
    }

    /** Whether a resync was refused recently. Thread-safe. */
    boolean refusing() {
        return refusing;
    }

    /**
     * Whether a mirror may start a resync with these stale blocks. One that was interrupted may.
     *
     * @param awaited whether writes wait for the mirror
     */
    boolean admits(MirrorState mirror, BlockSet stale, boolean awaited) {
        ResyncSize size = ResyncSize.of(stale);
        if (size == ResyncSize.NEGLIGIBLE || !mirror.stale.isEmpty()) {
            return true;
        }
        long pages = device.mirrors.values().stream().mapToLong(one -> one.stale.pageCount()).sum();
        // A returning mirror may free the space for which the other resyncs wait. A new one cannot.
        boolean returning = !mirror.last.equals(Position.START);
        int limit = MAX_PAGES * (awaited ? 3 : size == ResyncSize.SHORT || returning ? 2 : 1);
        if (pages >= limit && seconds - (returning ? advancedAt : attemptedAt) < STALL_SECONDS) {
            refusedAt = seconds;
            refusing = true;
            return false;
        }
        advancedAt = seconds;
        attemptedAt = seconds;
        return true;
    }

    /** Records that a page was copied to a mirror, or was refused for lack of space. */
    void copied(MirrorState mirror, boolean stored) {
        if (ResyncSize.of(mirror.stale) != ResyncSize.NEGLIGIBLE) {
            attemptedAt = seconds;
            advancedAt = stored ? seconds : advancedAt;
        }
    }
}
