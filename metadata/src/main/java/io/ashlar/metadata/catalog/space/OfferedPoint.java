package io.ashlar.metadata.catalog.space;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.metadata.catalog.rules.HoldRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.ReplicationRule;
import io.ashlar.metadata.catalog.rules.SpaceAccounts;
import io.ashlar.metadata.catalog.rules.VolumeSpace;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The space that a primary's offered point takes on one device.
 *
 * @param known whether the sizes of all its volumes are reported
 * @param ownBytes what only this point keeps
 * @param overwrittenBytes what it keeps, alone or together with other snapshots
 * @param currentBytes what it shares with the volumes, and will keep if clients overwrite that
 */
record OfferedPoint(
        Expendable.Point data,
        boolean known,
        long ownBytes,
        long overwrittenBytes,
        long currentBytes) {

    /** Returns the offered points on each of these devices. */
    static Map<DeviceId, List<OfferedPoint>> on(
            TablesView tables, LeaderView leader, Set<DeviceId> devices) {
        Map<DeviceId, List<OfferedPoint>> found = new HashMap<>();
        HoldRule holds = HoldRule.withoutClock(tables);
        for (ReplicationRow group : tables.table(Schema.REPLICATIONS).rows()) {
            Optional<ReplicationPoint> point =
                    group.state()
                            .pending()
                            .filter(each -> each.kind() == ReplicationPoint.Kind.OFFERED);
            if (point.isEmpty()) {
                continue;
            }
            Expendable.Point data =
                    new Expendable.Point(
                            group.name(),
                            point.get(),
                            ReplicationRule.snapshots(tables, group, point.get()).stream()
                                    .filter(row -> holds.allows(row, HoldRule.Deletion.SPACE))
                                    .toList());
            extentsByDevice(tables, group)
                    .forEach((device, extents) -> {
                        if (devices.contains(device)) {
                            found.computeIfAbsent(device, _ -> new ArrayList<>())
                                    .add(
                                            measure(
                                                    data,
                                                    SpaceAccounts.ofExtents(
                                                            tables, leader.reports(), extents)));
                        }
                    });
        }
        return found;
    }

    /** Returns the extents of a group that have an in-sync mirror on each device. */
    static Map<DeviceId, Set<ExtentId>> extentsByDevice(TablesView tables, ReplicationRow group) {
        return ReplicationRule.extents(tables, group).stream()
                .flatMap(extent -> extent.inSync().stream())
                .map(mirror -> tables.locations().require(mirror))
                .collect(
                        Collectors.groupingBy(
                                LocationRow::device,
                                Collectors.mapping(LocationRow::extent, Collectors.toSet())));
    }

    private static OfferedPoint measure(Expendable.Point data, SpaceAccounts accounts) {
        boolean known = true;
        long own = 0;
        long overwritten = 0;
        long current = 0;
        for (SnapshotRow snapshot : data.snapshots()) {
            VolumeSpace volume = accounts.volume(snapshot.volume());
            long old = volume.used(true, snapshot::sameAs) - volume.used(true, _ -> false);
            known &= volume.known();
            own += Selection.frees(volume, List.of(data));
            overwritten += Selection.stored(volume, old);
            current += Selection.stored(volume, volume.used(false, snapshot::sameAs) - old);
        }
        return new OfferedPoint(data, known, own, overwritten, current);
    }
}
