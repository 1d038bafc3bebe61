package io.ashlar.metadata.catalog.balance;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.List;
import java.util.Optional;

/**
 * A mirror as the planner sees it.
 *
 * @param index the extent's index in its volume
 * @param siblings the devices of the extent's other mirrors
 * @param bytes the estimated space that a copy of it takes
 * @param rewriteBytes what a rewrite has yet to store in it
 * @param extentBytes the size that it can grow to
 */
record MirrorModel(
        MirrorId id,
        ExtentId extent,
        String volume,
        int index,
        VolumePolicy policy,
        DeviceModel device,
        List<DeviceModel> siblings,
        long bytes,
        long rewriteBytes,
        long extentBytes) {

    /** Returns the space that it needs on another device. */
    long neededBytes() {
        return bytes + rewriteBytes;
    }

    /** Whether a device is of the class that the volume requires, if it requires one. */
    boolean classAllows(DeviceModel other) {
        return policy.allowsClassOf(other.row);
    }

    /** Whether another mirror of the extent is in the zone of this device. */
    boolean sharesZone(DeviceModel other) {
        for (DeviceModel sibling : siblings) {
            if (sibling.zone.equals(other.zone)) {
                return true;
            }
        }
        return false;
    }

    /** Whether another mirror of the extent is on the server of this device. */
    boolean sharesServer(DeviceModel other) {
        for (DeviceModel sibling : siblings) {
            if (sibling.row.server().equals(other.row.server())) {
                return true;
            }
        }
        return false;
    }

    /** Returns the reason why the mirror must leave its device regardless of fill, if any. */
    Optional<MirrorMove.Reason> violation() {
        if (device.row.draining()) {
            return Optional.of(MirrorMove.Reason.DRAIN);
        }
        if (!classAllows(device)) {
            return Optional.of(MirrorMove.Reason.CLASS);
        }
        return sharesZone(device) ? Optional.of(MirrorMove.Reason.ZONE) : Optional.empty();
    }

    @Override
    public String toString() {
        return "the mirror of extent %s of volume '%s' on %s".formatted(index, volume, device);
    }
}
