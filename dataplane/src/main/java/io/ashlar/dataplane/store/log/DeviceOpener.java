package io.ashlar.dataplane.store.log;

import io.ashlar.common.id.ClusterId;
import io.ashlar.dataplane.store.log.state.MapMemory;
import java.nio.file.Path;

/** Opens the devices of one server, which share their block map cache. Thread-safe. */
public final class DeviceOpener {

    private final ClusterId cluster;
    private final LogOptions options;
    private final MapMemory mapMemory;

    /**
     * Each device adds {@link LogOptions#mapPages} to the cache while it is open.
     *
     * @param locationBytes the memory in which all devices together keep the locations of further
     *     pages
     */
    public DeviceOpener(ClusterId cluster, LogOptions options, long locationBytes) {
        this.mapMemory = new MapMemory(locationBytes);
        this.cluster = cluster;
        this.options = options;
    }

    public ClusterId cluster() {
        return cluster;
    }

    /** See {@link LogStore#open(Path, ClusterId, LogOptions)}. */
    public LogStore open(Path directory) {
        return LogStore.open(directory, cluster, options, mapMemory);
    }
}
