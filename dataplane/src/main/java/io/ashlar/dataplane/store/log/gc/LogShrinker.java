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
 * Gives the file system back what the log has not needed for long, by cutting its end off. What is
 * set aside ahead of the log stays, so a file system that fills up meanwhile fails no write (P8).
 */
public final class LogShrinker {

    /** Segments that are used again are faster than new ones: none is given up in haste. */
    public static final int DELAY_SECONDS = 120;

    /** Writes wait while the kernel drops what it has cached of them. */
    private static final int SEGMENTS_PER_SECOND = 2;

    /**
     * A second in which clients write more begins the patience anew: a busy device is left alone.
     */
    public static final long BUSY_BYTES = 1 << 20;

    private final Device device;
    private final LogTail tail;
    private final SpacePolicy space;
    private final SpaceReservation reservation;
    private final Durability durability;
    private final Compaction compaction;

    /** For how long the log has been too long, up to the patience. */
    private int seconds;

    /**
     * How far behind the front the last compaction left something; that is no reason for another.
     */
    private int stuck;

    /** By clients, in this second. */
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

    /** A mirror was given so many bytes. */
    public void written(int bytes) {
        written += bytes;
    }

    /** A second has passed. */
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
     * Crash order: 1. the mark allows the shorter log, durably; 2. the log is cut. No sync is under
     * way that would write the old length into the mark again.
     */
    private void truncateTo(int count) throws IOException {
        long bytes = device.segments.start(count);
        SyncedMark mark = SyncedMark.read(device.mark);
        new SyncedMark(mark.through(), Math.min(mark.logBytes(), bytes)).write(device.mark);
        device.mark.sync();
        reservation.truncateTo(count);
    }
}
