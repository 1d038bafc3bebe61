package io.ashlar.dataplane.store.log.write;

import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.state.Segments;
import java.io.IOException;
import java.util.function.IntSupplier;

/**
 * Preallocates file system space ahead of the end of the log. The file system may be shared with
 * other users, and so may fill up before the device does. The device then limits itself to the
 * space that it has already allocated, and behaves as full: changes in flight use the preallocated
 * space, and new changes are refused. The limit is lifted when the file system has space again
 * (protocol.md, guarantee P8). Runs on the device thread.
 */
public final class SpaceReservation {

    private final DeviceFile log;
    private final Segments segments;
    private final IntSupplier ahead;
    private int preallocated;
    private volatile long allocatedBytes;
    private boolean scarce;

    /**
     * Creates a reservation of {@code ahead} free segments, starting with the first {@link
     * #extend}.
     */
    public SpaceReservation(DeviceFile log, Segments segments, IntSupplier ahead) {
        this.log = log;
        this.segments = segments;
        this.ahead = ahead;
        // Start from the allocated size: some full file systems refuse to preallocate a range
        // again.
        long given = log.reserved() / segments.segmentBytes();
        this.preallocated = Math.clamp(given, segments.usedUpTo(), segments.planned());
        this.allocatedBytes = segments.start(preallocated);
    }

    /**
     * Preallocates a log's segments again if it is a copy, which lacks the unwritten part of each.
     * It stops if the file system is full. Call it before any other preallocation, which would make
     * up for the missing bytes.
     */
    public static void fillHoles(DeviceFile log, Segments segments) throws IOException {
        int bytes = segments.segmentBytes();
        long count = Math.min(Math.ceilDiv(log.size(), bytes), segments.planned());
        boolean more = log.reserved() / bytes < count;
        for (int segment = 0; more && segment < count; segment++) {
            more = log.reserve(segments.start(segment), bytes);
        }
    }

    /** Returns what the log takes of its file system. Thread-safe. */
    public long allocatedBytes() {
        return allocatedBytes;
    }

    /** Like {@link #extend}, but does nothing while the file system is known to be full. */
    public void extendUnlessScarce() throws IOException {
        if (!scarce) {
            extend();
        }
    }

    /**
     * Preallocates more segments if needed. Call this before writing. It does no I/O if there are
     * enough.
     */
    public void extend() throws IOException {
        int before = preallocated;
        boolean refused = false;
        while (!refused && preallocated < segments.planned() && wantsMore(before)) {
            refused = !log.reserve(segments.start(preallocated), segments.segmentBytes());
            preallocated += refused ? 0 : 1;
        }
        if (preallocated != before) {
            allocatedBytes = segments.start(preallocated);
        }
        if (refused || scarce) {
            segments.limit(refused ? preallocated : segments.planned());
            scarce = refused;
        }
    }

    /**
     * Truncates the log to {@code count} segments. It must be longer, and the rest must be unused.
     */
    public void truncateTo(int count) throws IOException {
        log.truncate(segments.start(count));
        preallocated = Math.min(preallocated, count);
        allocatedBytes = segments.start(preallocated);
        if (scarce) {
            segments.limit(preallocated);
        }
    }

    /**
     * Returns whether to preallocate another segment. While the file system is full, each call of
     * {@code extend} tries one segment, to detect when space is available again.
     */
    private boolean wantsMore(int before) {
        int free = segments.free() - (segments.count() - preallocated);
        return free < ahead.getAsInt() || (scarce && preallocated == before);
    }
}
