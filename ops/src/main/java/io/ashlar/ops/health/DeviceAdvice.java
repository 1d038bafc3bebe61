package io.ashlar.ops.health;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.Remedy;
import io.ashlar.metadata.model.Remedy.Action;

/**
 * Says what an operator can do about a device. Each step leads to the next, until it is removed.
 */
final class DeviceAdvice {

    private DeviceAdvice() {}

    /** For a failed device that still has mirrors. */
    static Advice failed(ServerId server, DeviceId device, ClusterTables cluster) {
        if (!cluster.isReplaced(device)) {
            return Advice.of(
                    "Check the log of %s, repair or replace the disk, and restart %s.",
                    server, server);
        }
        return cluster.draining(device)
                ? Advice.NONE
                : Advice.of(
                        "The disk has already been replaced. To rebuild its mirrors now, run %s.",
                        remedy(Action.DRAIN_DEVICE, server, device, cluster));
    }

    static Advice slow(ServerId server, DeviceId device, ClusterTables cluster) {
        if (cluster.draining(device)) {
            return Advice.of("When it is empty, replace its disk, and restart %s.", server);
        }
        return cluster.cannotDrain(device)
                ? Advice.of(
                        "Check its disk. No other device can take its mirrors: to move them away, first add a device to %s.",
                        server)
                : Advice.of(
                        "Check its disk. To move its mirrors away, run %s.",
                        remedy(Action.DRAIN_DEVICE, server, device, cluster));
    }

    /** For a working device whose drain has ended. */
    static Advice drained(ServerId server, DeviceId device, ClusterTables cluster) {
        return Advice.of(
                "Restart %s without it, and run %s. To keep it, run %s.",
                server,
                remedy(Action.REMOVE_DEVICE, server, device, cluster),
                remedy(Action.UNDRAIN_DEVICE, server, device, cluster));
    }

    /** Names the device by its id if another device has the same path. */
    static Remedy remedy(Action action, ServerId server, DeviceId device, ClusterTables cluster) {
        String path = cluster.path(device);
        boolean shared =
                cluster.devicesOf(server).stream()
                        .anyMatch(other -> !other.id().equals(device) && other.path().equals(path));
        return action.on(server, shared ? device : path);
    }
}
