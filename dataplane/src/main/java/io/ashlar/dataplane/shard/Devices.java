package io.ashlar.dataplane.shard;

import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.store.DeviceStore;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The devices of this server. Thread-safe: one whose disk is mounted late joins the others. */
public final class Devices {

    /** Of the heap, for what waits for devices. */
    private static final int SHARE = 3;

    private final Map<DeviceId, DeviceStore> stores = new ConcurrentHashMap<>();
    private final DeviceBacklog backlog =
            new DeviceBacklog(Runtime.getRuntime().maxMemory() / SHARE);

    /** Of opened devices. */
    public Devices(Collection<? extends DeviceStore> opened) {
        opened.forEach(this::add);
    }

    /** One more is open, and the shards know its mirrors. */
    public void add(DeviceStore opened) {
        stores.put(opened.device(), opened);
    }

    /** The device with this identity. */
    public Optional<DeviceStore> of(DeviceId device) {
        return Optional.ofNullable(stores.get(device));
    }

    /** What waits for them. */
    DeviceBacklog backlog() {
        return backlog;
    }

    /** All of them. */
    public Collection<DeviceStore> all() {
        return stores.values();
    }
}
