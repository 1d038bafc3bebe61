package io.ashlar.metadata.catalog.plan;

import static io.ashlar.metadata.catalog.plan.Plan.Proposed;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LastPathRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Names;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Validates the commands that permanently remove a server or device, and turns them into log
 * events. A server or device that still has mirrors cannot be removed, even by force, because an
 * operator may need those mirrors for recovery.
 */
final class RemovalPlans {
    private static final int MAX_NAMED = 3;

    private RemovalPlans() {}

    static Plan server(TablesView tables, LeaderView leader, Command.RemoveServer c) {
        ServerId server = c.server();
        ServerRow row = Views.server(tables, server);
        if (row.alive()) {
            throw Refusal.inUse(
                    "server '%s' is alive: drain it, stop it, and remove it then"
                            .formatted(server));
        }
        refuseIfNeeded(
                tables,
                "server '" + server + "'",
                Views.devicesOf(tables, server).map(DeviceRow::id).collect(Collectors.toSet()));
        if (!c.force()) {
            new LastPathRule(tables, leader, row).checkRemoval();
        }
        return new Proposed(new Event.ServerRemoved(server, row.nonce()));
    }

    static Plan device(TablesView tables, Command.RemoveDevice c) {
        DeviceRow row = ServerPlans.device(tables, c.server(), c.device());
        String what = "device %s of server '%s'".formatted(row.path(), c.server());
        if (row.online()) {
            throw Refusal.inUse(
                    what + " is online: start its server without it, and remove it then");
        }
        refuseIfNeeded(tables, what, Set.of(c.device()));
        return new Proposed(new Event.DeviceRemoved(c.server(), c.device()));
    }

    private static void refuseIfNeeded(TablesView tables, String what, Set<DeviceId> devices) {
        if (devices.stream().noneMatch(device -> Views.holdsMirrors(tables, device))) {
            return;
        }
        Set<String> volumes = new TreeSet<>();
        Set<String> only = new TreeSet<>();
        for (DeviceId device : devices) {
            Views.scanMirrors(
                    tables,
                    device,
                    (key, at) -> {
                        VolumeRow volume = tables.volumes().require(at.volume());
                        String name =
                                volume.deleted()
                                        ? Views.reference(tables, volume)
                                                + " (deleted, but kept until its snapshots are deleted and their clones are flattened or deleted)"
                                        : Views.reference(tables, volume)
                                                + (volume.recoverable()
                                                        ? " (deleted, but kept until it expires or 'ashlar volume purge' removes it)"
                                                        : "");
                        volumes.add(name);
                        ExtentRow extent = tables.extents().require(at.extent());
                        if (extent.inSync().equals(List.of(key.mirror()))) {
                            only.add(name);
                        }
                    });
        }
        throw Refusal.inUse(
                only.isEmpty()
                        ? "%s still has mirrors, of volumes %s: they are rebuilt on other servers after the delay set by 'ashlar settings --repair-after', or at once when the server is drained"
                                .formatted(what, Names.first(volumes, MAX_NAMED))
                        : "%s has the only current copy of volumes %s: bring it back, or delete them"
                                .formatted(what, Names.first(only, MAX_NAMED)));
    }
}
