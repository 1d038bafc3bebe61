package io.ashlar.metadata.catalog.space;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.ExtentSizes;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.SpaceAccounts;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSpace;
import io.ashlar.metadata.model.replication.ExtentReservation;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the earlier points that keep a replica from receiving its next one. A current point is
 * worth more than they are, but nothing else is deleted for it.
 */
public final class TransferRoom {
    private final TablesView tables;
    private final LeaderView leader;

    public TransferRoom(TablesView tables, LeaderView leader) {
        this.tables = tables;
        this.leader = leader;
    }

    /**
     * Returns the next deletion, if deletions can make the transfer fit on all its devices. Other
     * work's reservations may end, so they cost no point.
     */
    public Optional<Command.DropPoints> next(List<ExtentReservation> wanted) {
        if (!DeletionRule.settings(tables).deleteSnapshotsForSpace()) {
            return Optional.empty();
        }
        SpaceRule rule = SpaceRule.of(tables, leader);
        Map<DeviceId, Long> needs = rule.byDevice(wanted);
        List<Command.DropPoints> drops = new ArrayList<>();
        for (DeviceRoom device : DeviceRoom.all(leader)) {
            long need = needs.getOrDefault(device.id(), 0L);
            long missing = need == 0 ? 0 : need - rule.available(device.id(), Set.of());
            missing -= missing > 0 ? beingFreed(device) : 0;
            if (missing > 0) {
                Optional<Command.DropPoints> drop = freeing(device, missing);
                if (drop.isEmpty()) {
                    return drop;
                }
                drops.add(drop.get());
            }
        }
        return drops.stream().findFirst();
    }

    /** Returns the first group's part of the deletions that free these bytes. */
    private Optional<Command.DropPoints> freeing(DeviceRoom device, long bytes) {
        if (device.isFileSystemFull() || device.report().load().compressing()) {
            return Optional.empty();
        }
        List<Expendable.Point> points =
                new RecoveryData(tables, leader)
                        .freeing(device.id(), bytes, SpaceOrder.Rank.EARLIER_POINT::equals).stream()
                                .map(Expendable.Point.class::cast)
                                .toList();
        return points.stream()
                .findFirst()
                .map(first ->
                        new Command.DropPoints(
                                first.group(),
                                points.stream()
                                        .filter(each -> each.group().equals(first.group()))
                                        .map(each -> each.point().id())
                                        .toList(),
                                new SpaceUsers(tables, leader).forEvent(device)));
    }

    /** Returns what a device still stores for the deleted snapshots of replicated volumes. */
    private long beingFreed(DeviceRoom device) {
        Map<MirrorId, Long> allocated = new HashMap<>();
        device.report()
                .load()
                .mirrors()
                .forEach(size -> allocated.put(size.mirror(), size.allocatedBytes()));
        ExtentSizes sizes = new ExtentSizes(tables, leader.reports());
        Map<VolumeId, Long> stored = new HashMap<>();
        Set<ExtentId> extents = new HashSet<>();
        Views.scanMirrors(
                tables,
                device.id(),
                (key, at) -> {
                    if (tables.table(Schema.REPLICATED).get(at.volume()).isPresent()) {
                        long counted =
                                sizes.find(key.mirror())
                                        .map(space -> space.bytes() - space.savedBytes())
                                        .orElse(0L);
                        stored.merge(
                                at.volume(),
                                Math.max(counted, allocated.getOrDefault(key.mirror(), 0L)),
                                Long::sum);
                        extents.add(at.extent());
                    }
                });
        SpaceAccounts accounts = SpaceAccounts.ofExtents(tables, leader.reports(), extents);
        return stored.entrySet().stream()
                .mapToLong(each -> {
                    VolumeSpace volume = accounts.volume(each.getKey());
                    return Math.max(0, each.getValue() - (volume.used() - volume.saved()));
                })
                .sum();
    }
}
