package io.ashlar.metadata.catalog.apply;

import static io.ashlar.metadata.catalog.apply.Outcome.Stale;

import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DeviceState;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.ServerVolume;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import java.util.Optional;

/** Applies the permanent removal of servers and devices. */
final class RemovalChanges {
    private RemovalChanges() {}

    static Outcome server(Tables tables, Event.ServerRemoved e) {
        List<DeviceRow> devices = Views.devicesOf(tables, e.server()).toList();
        if (tables.servers()
                        .get(e.server())
                        .filter(row -> row.state() == ServerState.EXPIRED)
                        .filter(row -> row.nonce() == e.nonce())
                        .isEmpty()
                || devices.stream().anyMatch(device -> Views.holdsMirrors(tables, device.id()))) {
            return new Stale("server " + e.server() + " is back, or mirrors are placed there");
        }
        // Free its leases, because every lease holder must be in the servers table.
        for (ServerVolume held :
                tables.table(Schema.HELD)
                        .keys(ServerVolume.first(e.server()), ServerVolume.last(e.server()))) {
            VolumeRow volume = tables.volumes().require(held.volume());
            Lease free = new Lease(volume.lease().epoch(), Optional.empty());
            tables.put(Schema.VOLUMES, volume.id(), volume.withLease(free));
        }
        devices.forEach(device -> forget(tables, device.id()));
        tables.remove(Schema.SERVERS, e.server());
        IdleChanges.forget(tables, e.server());
        return Outcome.DONE;
    }

    static Outcome device(Tables tables, Event.DeviceRemoved e) {
        if (Views.deviceOnServer(tables, e.device(), e.server())
                        .filter(row -> row.state() == DeviceState.FAILED)
                        .isEmpty()
                || Views.holdsMirrors(tables, e.device())) {
            return new Stale("device " + e.device() + " is back, or mirrors are placed there");
        }
        forget(tables, e.device());
        return Outcome.DONE;
    }

    private static void forget(Tables tables, DeviceId device) {
        tables.remove(Schema.DEVICES, device);
        tables.remove(Schema.USAGE, device);
    }
}
