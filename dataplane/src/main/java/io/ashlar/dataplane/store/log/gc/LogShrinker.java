package io.ashlar.dataplane.store.log.gc;

import io.ashlar.dataplane.store.log.format.SyncedMark;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.Segments;
import io.ashlar.dataplane.store.log.write.Durability;
import io.ashlar.dataplane.store.log.write.LogTail;
import io.ashlar.dataplane.store.log.write.SpacePolicy;
import io.ashlar.dataplane.store.log.write.SpaceReservation;
import java.io.IOException;

/**
 * Returns unused space to the file system by truncating the log file, once the file has been longer
 * than necessary for two minutes. The segments that are preallocated for future writes are kept, so
 * that no write fails if another program then fills the file system (protocol.md, guarantee P8).
 * Runs on the device thread.
 */
public final class LogShrinker {

    /** The delay before shrinking. Reusing a segment is faster than allocating a new one. */
    public static final int DELAY_SECONDS = 120;

    /** Limits the truncation rate, because writes wait while the kernel drops the cached pages. */
    private static final int SEGMENTS_PER_SECOND = 2;

    /**
     * More client writes than this in one second restart the delay, so a busy device never shrinks.
     */
    public static final long BUSY_BYTES = 1 << 20;

    private final Device device;
    private final LogTail tail;
    private final SpacePolicy space;
    private final SpaceReservation reservation;
    private final Durability durability;
    private final Compaction compaction;

    /** The number of seconds for which the log has been too long, up to the delay. */
    private int seconds;

    /**
     * The number of segments by which the used part of the log still exceeded its target size after
     * the last compaction. This remainder alone does not start another compaction.
     */
    private int stuck;

    /** The bytes that clients have written in the current second. */
    private long written;

    public LogShrinker(
            Device device,
            LogTail tail,
            SpacePolicy space,
            SpaceReservation reservation,
            Durability durability,
            Compaction compaction) {
        this.device = device;
        this.tail = tail;
        this.space = space;
        this.reservation = reservation;
        this.durability = durability;
        this.compaction = compaction;
    }

    /** Counts bytes written to a mirror. */
    public void written(int bytes) {
        written += bytes;
    }

    /** Called once a second. */
    public void tick() throws IOException {
        seconds = written > BUSY_BYTES ? 0 : seconds;
        written = 0;
        Segments segments = device.segments;
        int length = (int) Math.ceilDiv(device.log.size(), segments.segmentBytes());
        int front = space.front();
        if (length <= front + space.segmentsToPreallocate()) {
            seconds = 0;
            stuck = 0;
        } else if (seconds < DELAY_SECONDS) {
            seconds++;
        } else {
            int needed = Math.max(front, segments.usedUpTo());
            compact(front, needed - front);
            int kept =
                    Math.max(needed + space.segmentsToPreallocate(), length - SEGMENTS_PER_SECOND);
            if (kept < length && tail.hasDurableRecord() && !durability.running()) {
                truncateTo(kept);
            }
        }
    }

    private void compact(int front, int behind) {
        stuck = compaction.running() ? behind : Math.min(stuck, behind);
        if (!compaction.running() && (behind > stuck + front / 2 || !tail.hasDurableRecord())) {
            stuck = behind;
            compaction.begin();
        }
        compaction.resume();
    }

    /**
     * Truncates the log. It first durably lowers the log length in the synced mark, because
     * recovery refuses a log that is shorter than that length. No sync may be in flight, because it
     * would write the old length into the mark again.
     */
    private void truncateTo(int count) throws IOException {
        long bytes = device.segments.start(count);
        SyncedMark mark = SyncedMark.read(device.mark);
        new SyncedMark(mark.through(), Math.min(mark.logBytes(), bytes)).write(device.mark);
        device.mark.sync();
        reservation.truncateTo(count);
    }
}
