package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.Optional;

/**
 * Applies changes to the list of an extent's mirrors, and starts moves (protocol.md, "Moving
 * mirrors").
 */
final class MirrorChanges {
    private MirrorChanges() {}

    static Outcome planned(Tables tables, Event.MirrorsPlanned e) {
        Optional<ExtentRow> found =
                tables.extents().get(e.extent()).filter(r -> r.planVersion() == e.planVersion());
        // An in-sync mirror is never dropped: it may be the last with an acknowledged write
        // (guarantee P6 in protocol.md).
        if (found.isEmpty()
                || !e.mirrors().containsAll(found.get().inSync())
                || !Views.allDevicesExist(tables, e.added())
                || (!e.added().isEmpty() && !tables.cluster().next().equals(e.expected()))) {
            return new Stale("extent " + e.extent() + ", a device or the id counters changed");
        }
        ExtentRow row = found.get();
        VolumeRow volume = tables.volumes().require(row.volume());
        long bytes = volume.extentSize(row.index());
        for (MirrorId mirror : row.mirrors()) {
            if (!e.mirrors().contains(mirror)) {
                remove(tables, mirror, bytes);
            }
        }
        e.added().forEach(location -> add(tables, location, bytes));
        if (!e.added().isEmpty()) {
            tables.putCluster(tables.cluster().withNext(e.expected().after(e.added().size())));
        }
        tables.put(
                Schema.EXTENTS,
                row.id(),
                row.withPlan(e.mirrors(), e.retiring(), row.planVersion() + 1));
        return Outcome.DONE;
    }

    /** Places a new mirror of an extent of this size. */
    static void add(Tables tables, LocationRow location, long extentBytes) {
        tables.put(Schema.LOCATIONS, location.mirror(), location);
        Usage usage = Views.usage(tables, location.device());
        tables.put(Schema.USAGE, location.device(), usage.plus(extentBytes));
    }

    static void remove(Tables tables, MirrorId mirror, long extentBytes) {
        DeviceId device = tables.locations().require(mirror).device();
        tables.put(Schema.USAGE, device, tables.usage().require(device).minus(extentBytes));
        tables.remove(Schema.LOCATIONS, mirror);
    }

    static Outcome movesStarted(Tables tables, Event.MovesStarted e) {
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
            add(tables, added, tables.volumes().require(row.volume()).extentSize(row.index()));
            tables.put(
                    Schema.EXTENTS,
                    row.id(),
                    row.withMoveStarted(
                            new MirrorMove(
                                    start.from(), added.mirror(), e.reason(), start.bytes())));
        }
        tables.putCluster(tables.cluster().withNext(e.expected().after(e.starts().size())));
        return Outcome.DONE;
    }
}
