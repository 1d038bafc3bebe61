package io.ashlar.dataplane.server;

import io.ashlar.dataplane.shard.Devices;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.metadata.api.Command.OfferedDevice;
import java.util.List;
import java.util.function.Consumer;

/**
 * Decides when a server's open devices may serve. A current device serves from the start. One that
 * was rolled back serves after the tables have recorded that, and a late one after its
 * registration.
 */
final class DeviceAdmission {

    private final OpenDevices devices;
    private final DeviceGenerations generations;
    private final List<OfferedDevice> offered;
    private final List<LogStore> current;
    private final List<LogStore> rolledBack;
    private final Devices hosted;

    /**
     * Gives each open device its next generation.
     *
     * @throws io.ashlar.common.error.StorageException if the metadata group does not answer
     */
    DeviceAdmission(OpenDevices devices, DeviceGenerations generations) {
        this.devices = devices;
        this.generations = generations;
        offered = generations.advance(devices.offered());
        rolledBack = devices.stores().stream().filter(generations::rolledBack).toList();
        current = devices.stores().stream().filter(store -> !rolledBack.contains(store)).toList();
        hosted = new Devices(current);
    }

    /** For the server's first registration. */
    List<OfferedDevice> offered() {
        return offered;
    }

    /** The devices that serve; grows as others are admitted. */
    Devices hosted() {
        return hosted;
    }

    /** Gives the mirrors of the current devices to their shards, before those start. */
    void recoverCurrent(Placements placements) {
        current.forEach(store -> recover(store, store.recovered(), placements));
    }

    /**
     * Admits the other devices, as far as that is possible now.
     *
     * @param serving told of each device that serves, now or later
     * @return what admits the rest
     */
    LateDevices admitOthers(
            Registration registration, Placements placements, Consumer<LogStore> serving) {
        current.forEach(serving);
        LateDevices late =
                new LateDevices(
                        devices,
                        all -> registration.offer(generations.advance(all)),
                        store -> {
                            host(store, placements);
                            serving.accept(store);
                        },
                        generations::forget);
        late.admit(rolledBack);
        return late;
    }

    private void host(LogStore store, Placements placements) {
        List<StoredMirror> mirrors =
                generations.rolledBack(store)
                        ? generations.quarantine(store, devices.directory(store))
                        : store.recovered();
        recover(store, mirrors, placements);
        hosted.add(store); // not before: a shard would take its mirrors for new
    }

    private static void recover(LogStore store, List<StoredMirror> mirrors, Placements placements) {
        for (StoredMirror mirror : mirrors) {
            Shard shard = placements.place(mirror.id(), mirror.label().volume());
            shard.loop()
                    .submit(() -> shard.mirrors().recovered(store, mirror))
                    .syncUninterruptibly();
        }
    }
}
