package io.ashlar.dataplane.store.log.write;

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

/**
 * Stops a resync before it takes the space that clients need ({@link SpaceLimits}). The first copy
 * of a mirror stops at the headroom. A returning mirror may use all free space, as the clients'
 * writes that it has missed would have: writes may be waiting for it. Runs on the device thread,
 * except for {@link #refused()}.
 */
final class CopyAdmission {

    private final Device device;

    /** The mirrors that were complete before a resync, even if they have no roster to show it. */
    private final Set<MirrorId> returning = new HashSet<>();

    private final Map<MirrorId, RefusedCopy> refused = new ConcurrentHashMap<>();

    CopyAdmission(Device device) {
        this.device = device;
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
        if (isFirstCopy(mirror)) {
            return left >= limits.headroomBytes();
        }
        return left >= 0;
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
     * @param copiedData whether it is a copied page that added live data
     */
    void appended(MirrorState mirror, boolean copiedData) {
        if (!refused.isEmpty() && (copiedData || mirror.stale.isEmpty())) {
            refused.remove(mirror.row.id());
        }
    }

    void dropped(MirrorId mirror) {
        returning.remove(mirror);
        refused.remove(mirror);
    }
}
