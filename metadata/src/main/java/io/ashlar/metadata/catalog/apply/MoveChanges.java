package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.table.Tables;
import java.util.Optional;

/** Applies the start of moves, the draining of devices, and the balancer's switch. */
final class MoveChanges {
    private MoveChanges() {}

    static Outcome started(Tables tables, Event.MovesStarted e) {
        if (!tables.cluster().next().equals(e.expected())
                || !Views.allDevicesExist(
                        tables, e.starts().stream().map(Event.MovesStarted.Start::added).toList())
                || !e.starts().stream()
                        .allMatch(start ->
                                tables.extents()
                                        .get(start.added().extent())
                                        .filter(row -> row.planVersion() == start.planVersion())
                                        .isPresent())) {
            return new Stale("an extent, a device or the id counters changed");
        }
        for (Event.MovesStarted.Start start : e.starts()) {
            LocationRow added = start.added();
            ExtentRow row = tables.extents().require(added.extent());
            MirrorChanges.add(
                    tables, added, tables.volumes().require(row.volume()).extentSize(row.index()));
            tables.extents()
                    .put(
                            row.id(),
                            row.withMoveStarted(
                                    new MirrorMove(
                                            start.from(),
                                            added.mirror(),
                                            e.reason(),
                                            start.bytes())));
        }
        tables.putCluster(tables.cluster().withNext(e.expected().after(e.starts().size())));
        return Outcome.DONE;
    }

    static Outcome draining(Tables tables, Event.DeviceDraining e) {
        Optional<DeviceRow> row = tables.devices().get(e.device());
        if (row.isEmpty()) {
            return new Stale("device " + e.device() + " was removed");
        }
        tables.devices().put(e.device(), row.get().withDraining(e.draining()));
        return Outcome.DONE;
    }

    static Outcome switched(Tables tables, Event.BalancerSwitched e) {
        tables.putCluster(tables.cluster().withBalancerEnabled(e.enabled()));
        return Outcome.DONE;
    }
}
