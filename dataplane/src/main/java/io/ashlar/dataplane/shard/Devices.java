package io.ashlar.dataplane.shard;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.DeviceStore;
import io.ashlar.dataplane.volume.VolumeActivity;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * The devices that serve I/O on this server. Thread-safe, because devices that are mounted late are
 * added while the shards run.
 */
public final class Devices {

    /** The write backlog may use one third of the heap. */
    private static final int SHARE = 3;

    private final Map<DeviceId, DeviceStore> stores = new ConcurrentHashMap<>();
    private final DeviceBacklog backlog =
            new DeviceBacklog(Runtime.getRuntime().maxMemory() / SHARE);
    private final VolumeActivity activity = new VolumeActivity();
    private final NavigableSet<MirrorId> suspects = new ConcurrentSkipListSet<>();

    /** Creates the set from the devices that are open. */
    public Devices(Collection<? extends DeviceStore> opened) {
        opened.forEach(this::add);
    }

    /** Adds a device. The shards must already know its mirrors. */
    public void add(DeviceStore opened) {
        stores.put(opened.device(), opened);
    }

    /** Returns the device with this id. */
    public Optional<DeviceStore> of(DeviceId device) {
        return Optional.ofNullable(stores.get(device));
    }

    /** Returns the write backlog that all devices share. */
    DeviceBacklog backlog() {
        return backlog;
    }

    /** Returns the tracker to which the mirrors on these devices report reads and writes. */
    public VolumeActivity activity() {
        return activity;
    }

    /** Returns all devices. */
    public Collection<DeviceStore> all() {
        return stores.values();
    }

    /** Records whether a mirror may have lost unflushed data. */
    void setSuspect(MirrorId mirror, boolean suspect) {
        if (suspect) {
            suspects.add(mirror);
        } else {
            suspects.remove(mirror);
        }
    }

    /** Returns the first mirrors that may have lost unflushed data, in the order of their ids. */
    public List<MirrorId> suspects(int limit) {
        return suspects.stream().limit(limit).toList();
    }
}
