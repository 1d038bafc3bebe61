package io.ashlar.metadata.catalog;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.MaintenanceRule;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how long each server has been down and each device has been failed, according to this
 * metadata peer's tables. Not thread-safe.
 *
 * <p>Followers track these durations too, so a new leader already knows them, without replicating
 * them or comparing clocks. A peer that restarted or lagged underestimates an outage. A peer that
 * was paused may miss a recovery and overestimate one, which at worst causes a mirror to be rebuilt
 * unnecessarily.
 *
 * <p>A server in maintenance mode and its devices have no outage. Theirs begins when the
 * maintenance window ends.
 */
final class Outages {

    private final Map<ServerId, Long> servers = new HashMap<>();
    private final Map<DeviceId, Long> devices = new HashMap<>();

    /**
     * Updates the outages from the tables. Times are nanoseconds of a monotonic clock.
     *
     * @param cutOff live servers that count as down because they are partitioned from the others
     */
    void watch(TablesView tables, Set<ServerId> cutOff, long now) {
        Set<ServerId> inMaintenance = Set.copyOf(MaintenanceRule.inMaintenance(tables));
        for (ServerRow server : tables.servers().rows()) {
            boolean absent = server.state() == ServerState.EXPIRED || cutOff.contains(server.id());
            track(servers, server.id(), absent && !server.inMaintenance(), now);
        }
        for (DeviceRow device : tables.devices().rows()) {
            boolean failed = device.state() == DeviceState.FAILED;
            track(devices, device.id(), failed && !inMaintenance.contains(device.server()), now);
        }
    }

    private static <K> void track(Map<K, Long> since, K key, boolean absent, long now) {
        if (absent) {
            since.putIfAbsent(key, now);
        } else {
            since.remove(key);
        }
    }

    /** Whether a server was down at the last check, and has been for at least {@code nanos}. */
    boolean gone(ServerId server, long nanos, long now) {
        return reached(servers.get(server), nanos, now);
    }

    /** Whether a device was failed at the last check, and has been for at least {@code nanos}. */
    boolean failed(DeviceId device, long nanos, long now) {
        return reached(devices.get(device), nanos, now);
    }

    private static boolean reached(@Nullable Long since, long nanos, long now) {
        return since != null && now - since >= nanos;
    }
}
