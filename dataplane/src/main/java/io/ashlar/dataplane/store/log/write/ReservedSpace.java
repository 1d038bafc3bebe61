package io.ashlar.dataplane.store.log.write;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.model.MirrorReservation;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps the space that rewrites have reserved on a device from its other mirrors. They are told
 * that much less free space, so their coordinators refuse writes before numbering them. As on a
 * full device, the writes that were already in flight may use the margin ({@link SpacePolicy}).
 *
 * <p>A reservation shrinks as its mirror grows, and grows as its blocks are freed or compressed,
 * without waiting for the metadata group. It is not stored; a server asks for it again after a
 * restart. Runs on the device thread, except for {@link #room}.
 */
final class ReservedSpace {

    /** A reservation is raised by its size divided by this, for the block maps. */
    private static final int MAP_DIVISOR = 128;

    /**
     * The state of one reservation.
     *
     * @param leftBytes how much more the mirror may grow; negative if it has grown beyond that
     * @param reportedBytes the remainder that the rewrite reported last
     */
    private record Held(long totalBytes, long leftBytes, long reportedBytes) {

        /** Only progress lowers a reservation: any other report may predate freed blocks. */
        Held updated(Held report) {
            if (totalBytes != report.totalBytes) {
                return report;
            }
            long left =
                    report.reportedBytes < reportedBytes
                            ? Math.min(leftBytes, report.leftBytes)
                            : leftBytes;
            return new Held(totalBytes, left, report.reportedBytes);
        }

        Held grown(long bytes) {
            return new Held(totalBytes, Math.min(totalBytes, leftBytes - bytes), reportedBytes);
        }

        long kept() {
            return leftBytes <= 0 ? 0 : leftBytes + leftBytes / MAP_DIVISOR;
        }
    }

    /**
     * The free and the reserved space at one instant. Other threads must read them together: a
     * discard raises both, and the new reservation with the old free space would leave nothing.
     *
     * @param availableBytes the device's free space without the margin
     * @param withMarginBytes its free space with the margin
     */
    record Totals(long availableBytes, long withMarginBytes, long keptBytes) {}

    private final long margin;
    private final Map<MirrorId, Held> held = new ConcurrentHashMap<>();
    private long keptBytes;

    /** What other mirrors have written since they were last told of any free space. */
    private long overdrawnBytes;

    ReservedSpace(long margin) {
        this.margin = margin;
    }

    /** Replaces the reservations. A remainder that lags behind the writes does not raise one. */
    void replace(List<MirrorReservation> reservations) {
        Set<MirrorId> listed = new HashSet<>();
        for (MirrorReservation next : reservations) {
            listed.add(next.mirror());
            held.merge(
                    next.mirror(),
                    new Held(next.totalBytes(), next.remainingBytes(), next.remainingBytes()),
                    Held::updated);
        }
        held.keySet().retainAll(listed);
        keptBytes = held.values().stream().mapToLong(Held::kept).sum();
    }

    long keptBytes() {
        return keptBytes;
    }

    /** Returns the free space that is left to mirrors without a reservation. */
    long unreserved(long availableBytes) {
        return Math.max(0, availableBytes - keptBytes);
    }

    /**
     * Returns the free space for one mirror. A mirror with a reservation may also use half of the
     * margin, which makes up for the writes of others that were in flight. Thread-safe.
     */
    long room(MirrorId mirror, Totals totals) {
        Held own = held.get(mirror);
        if (own == null) {
            return Math.max(0, totals.availableBytes - totals.keptBytes);
        }
        long free = Math.max(0, totals.withMarginBytes - margin / 2);
        long others = totals.keptBytes - own.kept();
        // Reservations may add up to more than is free. They must not block each other then.
        return Math.clamp(Math.max(free - others, own.kept()), 0, free);
    }

    /** Returns whether the reservations allow a client's write of this size. */
    boolean admits(MirrorId mirror, long bytes, long availableBytes) {
        return !overdraws(mirror, bytes, availableBytes) || overdrawnBytes + bytes <= margin;
    }

    private boolean overdraws(MirrorId mirror, long bytes, long availableBytes) {
        return keptBytes > 0 && !held.containsKey(mirror) && bytes > unreserved(availableBytes);
    }

    /** Counts a client's write that is about to be appended. */
    void admitted(MirrorId mirror, long bytes, long availableBytes) {
        if (overdraws(mirror, bytes, availableBytes)) {
            overdrawnBytes += bytes;
        } else if (keptBytes == 0 || !held.containsKey(mirror)) {
            overdrawnBytes = 0;
        }
    }

    /** Counts a change of a mirror's live bytes, which is negative if blocks were freed. */
    void grew(MirrorId mirror, long bytes) {
        Held before = held.get(mirror);
        if (before != null) {
            Held after = before.grown(bytes);
            held.put(mirror, after);
            keptBytes += after.kept() - before.kept();
        }
    }
}
