package io.ashlar.dataplane.store.log.write;

import io.ashlar.common.id.MirrorId;
import java.util.Map;

/**
 * A device's free space and its reservations at one instant, for other threads. They must read both
 * together: a discard raises both, and the new reservation with the old free space would leave
 * nothing to other mirrors.
 *
 * @param withMarginBytes the free space, including the margin ({@link SpacePolicy})
 * @param keptBytes the sum of the reservations
 */
record PublishedSpace(
        long withMarginBytes, long margin, long keptBytes, Map<MirrorId, Long> keptByMirror) {

    /** Returns the free space without the margin, including what is reserved. */
    long availableBytes() {
        return Math.max(0, withMarginBytes - margin);
    }

    /**
     * Returns the free space for one mirror. A mirror with a reservation may also use half of the
     * margin, which makes up for the writes of others that were in flight.
     */
    long roomBytes(MirrorId mirror) {
        Long own = keptByMirror.get(mirror);
        if (own == null) {
            return Math.max(0, availableBytes() - keptBytes);
        }
        long free = Math.max(0, withMarginBytes - margin / 2);
        long others = keptBytes - own;
        // Reservations may add up to more than is free. They must not block each other then.
        return Math.clamp(Math.max(free - others, own), 0, free);
    }
}
