package io.ashlar.dataplane.store.log.write;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.model.MirrorReservation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps the space that rewrites have reserved on a device from its other mirrors. They are told
 * that much less free space, so their coordinators refuse writes before numbering them. As on a
 * full device, the writes that were already in flight may use the margin ({@link SpacePolicy}).
 *
 * <p>A reservation shrinks as its mirror grows, and grows as its blocks are freed or compressed,
 * without waiting for the metadata group. It is not stored; a server asks for it again after a
 * restart. Runs on the device thread.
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

    private final long margin;
    private final Map<MirrorId, Held> held = new HashMap<>();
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

    /** Returns the current reservations together with the device's free space. */
    PublishedSpace published(long withMarginBytes) {
        Map<MirrorId, Long> kept = new HashMap<>();
        held.forEach((mirror, own) -> kept.put(mirror, own.kept()));
        return new PublishedSpace(withMarginBytes, margin, keptBytes, kept);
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
