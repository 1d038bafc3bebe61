package io.ashlar.dataplane.store.log.write;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Roster;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.metadata.model.SpaceDemand.RefusedCopy;
import io.ashlar.metadata.model.SpaceLimits;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Stops a resync at the headroom that clients need ({@link SpaceLimits}). Only a returning mirror
 * for which writes wait may use all free space. Other returning mirrors share a small allowance, so
 * that a restart does not leave the volumes of a full cluster degraded. They get it if clients have
 * already entered the headroom, or if it suffices to finish the resync. Runs on the device thread,
 * except where noted.
 */
final class CopyAdmission {

    /** The allowance is the headroom divided by this, but at least two copied pages. */
    private static final int ALLOWANCE_DIVISOR = 8;

    /** The block maps of a copy's last page can reach this far into the headroom. */
    private static final long OVERSHOOT_BYTES = 64 << 10;

    private final Device device;

    /** The mirrors that were complete before a resync, even if they have no roster to show it. */
    private final Set<MirrorId> returning = new HashSet<>();

    private final Map<MirrorId, RefusedCopy> refused = new ConcurrentHashMap<>();

    private volatile Predicate<MirrorId> awaited = _ -> false;

    /** What copies have added since the device last had its headroom. */
    private long borrowedBytes;

    CopyAdmission(Device device) {
        this.device = device;
    }

    /** Replaces the test for the mirrors that writes wait for. Thread-safe. */
    void exempt(Predicate<MirrorId> mirrors) {
        awaited = mirrors;
    }

    boolean isAwaited(MirrorId mirror) {
        return awaited.test(mirror);
    }

    /** Called before the start of a resync is appended. */
    void resyncStarts(MirrorState mirror) {
        if (mirror.stale.isEmpty() && !mirror.last.equals(Position.START)) {
            returning.add(mirror.row.id());
        }
    }

    /**
     * Returns whether a copied page may be stored. One that adds no live data always may.
     *
     * @param availableBytes the device's free space
     * @param unreservedBytes the part of it that no rewrite has reserved
     */
    boolean admits(
            MirrorState mirror, long liveBytesAdded, long availableBytes, long unreservedBytes) {
        if (liveBytesAdded == 0 || mirror.stale.isEmpty()) {
            return true;
        }
        SpaceLimits limits = new SpaceLimits(device.segments.liveBytes() + availableBytes);
        long left = unreservedBytes - liveBytesAdded;
        long headroom = limits.headroomBytes();
        if (unreservedBytes >= headroom) {
            borrowedBytes = 0;
        }
        long allowance = Math.max(2 * SpaceLimits.FULL_BYTES, headroom / ALLOWANCE_DIVISOR);
        long toBorrow =
                unreservedBytes < headroom - OVERSHOOT_BYTES
                        ? liveBytesAdded
                        : mirror.stale.size() * Blocks.SIZE;
        boolean exempt = isAwaited(mirror.row.id()) || borrowedBytes + toBorrow <= allowance;
        return left >= (exempt && !isFirstCopy(mirror) ? 0 : headroom);
    }

    private boolean isFirstCopy(MirrorState mirror) {
        return mirror.row.standing().roster().equals(Roster.NONE)
                && !returning.contains(mirror.row.id());
    }

    /** Records that a copied page was refused for lack of space. */
    void markRefused(MirrorState mirror) {
        refused.put(mirror.row.id(), new RefusedCopy(mirror.row.id(), isFirstCopy(mirror)));
    }

    /** Returns the mirrors whose resync waits for space. Thread-safe. */
    List<RefusedCopy> refused() {
        return List.copyOf(refused.values());
    }

    /**
     * Records that a record was appended.
     *
     * @param copiedBytes the live data that it added, if it is a copied page
     */
    void appended(MirrorState mirror, long copiedBytes) {
        borrowedBytes += copiedBytes;
        if (!refused.isEmpty() && (copiedBytes > 0 || mirror.stale.isEmpty())) {
            refused.remove(mirror.row.id());
        }
    }

    void dropped(MirrorId mirror) {
        returning.remove(mirror);
        refused.remove(mirror);
    }
}
