package io.ashlar.dataplane.front;

import io.ashlar.common.metrics.Metrics;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** What all clients of a server share, whichever front end they use. Thread-safe. */
public final class ClientResources {

    private final InFlightLimits limits;
    private final ByteBudget budget;
    private final VolumeLoads loads;
    private final VolumeClients clients;
    private final Map<EventLoop, BytePool> pools = new ConcurrentHashMap<>();

    /** Creates the resources of a server without clients. */
    public ClientResources(InFlightLimits limits, VolumeLoads loads, Metrics metrics) {
        this.limits = limits;
        this.loads = loads;
        this.clients = new VolumeClients(metrics);
        this.budget =
                new ByteBudget(
                        limits.serverBytes(),
                        limits.ownBytes(),
                        limits.spareBytes(),
                        // The name is older than the second front end, and counts both.
                        metrics.registry().counter("nbd.payload.bytes"));
    }

    /** Returns the client metrics of each volume, by name. */
    public Map<String, ClientReading> readings() {
        return clients.readings();
    }

    InFlightLimits limits() {
        return limits;
    }

    VolumeLoads loads() {
        return loads;
    }

    VolumeClients clients() {
        return clients;
    }

    /** Returns the byte pool of a loop, for use on that loop only. */
    BytePool pool(EventLoop loop) {
        return pools.computeIfAbsent(loop, _ -> new BytePool(budget, loop));
    }
}
