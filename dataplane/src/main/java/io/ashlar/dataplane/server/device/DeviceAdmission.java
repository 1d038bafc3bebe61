package io.ashlar.dataplane.server.device;

import io.ashlar.dataplane.server.control.Registration;
import io.ashlar.dataplane.server.recovery.DeviceGenerations;
import io.ashlar.dataplane.shard.Devices;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.LogStore;
import io.ashlar.metadata.api.Command.OfferedDevice;
import java.util.List;
import java.util.function.Consumer;

/**
 * Decides when each of a server's open devices may start to serve I/O.
 *
 * <ul>
 *   <li>An up-to-date device serves as soon as the server starts.
 *   <li>A device that was restored from an older image (rolled back) serves once the metadata group
 *       has recorded the rollback.
 *   <li>A device that opens after start-up serves once it is registered with the metadata group.
 * </ul>
 */
public final class DeviceAdmission {

    private final OpenDevices devices;
    private final DeviceGenerations generations;
    private final List<OfferedDevice> offered;
    private final List<LogStore> current;
    private final List<LogStore> rolledBack;
    private final Devices hosted;

    /**
     * Advances the generation of each open device.
     *
     * @throws io.ashlar.common.error.StorageException if the metadata group is unavailable
     */
    public DeviceAdmission(OpenDevices devices, DeviceGenerations generations) {
        this.devices = devices;
        this.generations = generations;
        offered = generations.advance(devices.offered());
        rolledBack = devices.stores().stream().filter(generations::rolledBack).toList();
        current = devices.stores().stream().filter(store -> !rolledBack.contains(store)).toList();
        hosted = new Devices(current);
    }

    /** Returns the devices for the server's first registration. */
    public List<OfferedDevice> offered() {
        return offered;
    }

    /** Returns the devices that serve I/O. The set grows as more are admitted. */
    public Devices hosted() {
        return hosted;
    }

    /**
     * Hands the mirrors of the up-to-date devices to their shards. Call before the shards start.
     */
    public void recoverCurrent(Placements placements) {
        current.forEach(store -> recover(store, store.recovered(), placements));
    }

    /**
     * Admits the devices that could not serve at start-up, as far as that is possible now.
     *
     * @param serving the callback for each device that starts to serve, now or later
     * @return the object to poll to admit the remaining devices
     */
    public LateDevices admitOthers(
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
        hosted.add(store); // must come last, or a shard would treat its mirrors as new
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
