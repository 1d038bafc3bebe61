package io.ashlar.metadata.catalog.space;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.RewriteRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.SpaceLimits;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The one order in which the cluster gives up space (operate/space.md).
 *
 * <ol>
 *   <li>Background work pauses. Copies stop at the levels of {@link SpaceLimits}, and no point is
 *       offered: {@link #preventsOffer}.
 *   <li>Disposable data is dropped: {@link #dropDisposable}.
 *   <li>The balancer and repairs move mirrors to devices with room. Meanwhile a device is not among
 *       the {@link #unrelieved}.
 *   <li>If the operator has allowed it, data that a user may want for a recovery is deleted: {@link
 *       #deleteRecoveryData}.
 * </ol>
 *
 * <p>An instance is valid for one state of the tables and the reports.
 */
public final class SpaceOrder {

    /** How long a device must be {@linkplain #unrelieved unrelieved} before the last step. */
    public static final Duration LASTING = Duration.ofSeconds(30);

    /** How long moves off a nearly full device may postpone the last step. */
    public static final Duration MOVE_TIMEOUT = Duration.ofMinutes(15);

    /** The most unsettled extents that are searched for mirrors that are moving. */
    private static final int MAX_UNSETTLED = 4096;

    /** The most deletions at a time, which bounds the log entries of one poll. */
    private static final int MAX_DELETIONS = 1000;

    /** The kinds of data that give way after drills, first to last. Everything else stays. */
    enum Rank {
        OFFERED_POINT,
        DELETED_VOLUME,
        EARLIER_POINT,
        SCHEDULED_SNAPSHOT
    }

    /**
     * What to delete now.
     *
     * @param devices all devices on which the commands free space
     */
    public record Deletions(List<Command> commands, Set<DeviceId> devices) {}

    private final TablesView tables;
    private final LeaderView leader;
    private final List<DeviceRoom> devices;

    public SpaceOrder(TablesView tables, LeaderView leader) {
        this.tables = tables;
        this.leader = leader;
        this.devices = DeviceRoom.all(leader);
    }

    /** Returns the nearly full device that keeps a primary from taking a point, if there is one. */
    public Optional<DeviceRow> preventsOffer(ReplicationRow group) {
        Set<DeviceId> full =
                devices.stream()
                        .filter(DeviceRoom::isNearlyFull)
                        .map(DeviceRoom::id)
                        .collect(Collectors.toSet());
        return full.isEmpty()
                ? Optional.empty()
                : OfferedPoint.extentsByDevice(tables, group).keySet().stream()
                        .filter(full::contains)
                        .min(Comparator.naturalOrder())
                        .flatMap(tables.devices()::get);
    }

    /**
     * Ends the drills and drops the offered points whose space clients or copies need.
     *
     * @param expected the bytes that each device is expected to lose before a deletion takes effect
     * @param repairWaits whether the repair of a user's volume finds no space
     */
    public Deletions dropDisposable(Map<DeviceId, Long> expected, BooleanSupplier repairWaits) {
        Map<DeviceId, Long> spare = spareBytes();
        List<Command> commands = new ArrayList<>();
        Set<DeviceId> relieved = new HashSet<>();
        for (DrillRow drill : DrillRule.running(tables)) {
            List<DeviceRow> used =
                    drill.volume().stream()
                            .flatMap(volume ->
                                    DrillRule.reservations(tables, volume).keySet().stream())
                            .map(mirror -> Views.device(tables, mirror))
                            .toList();
            used.stream()
                    .filter(device -> spare.getOrDefault(device.id(), 0L) < 0)
                    .findFirst()
                    .map(device ->
                            "clients need the remaining space on device %s of server '%s'"
                                    .formatted(device.path(), device.server()))
                    .or(() ->
                            Optional.of("the repair of a volume waits for space")
                                    .filter(_ ->
                                            drill.volume().isPresent()
                                                    && repairWaits.getAsBoolean()))
                    .ifPresent(why -> {
                        commands.add(
                                new Command.EndDrill(
                                        drill.run().orElseThrow(),
                                        "it was stopped, because " + why,
                                        false));
                        used.forEach(device -> relieved.add(device.id()));
                    });
        }
        spare.entrySet()
                .removeIf(device ->
                        relieved.contains(device.getKey())
                                || device.getValue() >= expected.getOrDefault(device.getKey(), 0L));
        Map<DeviceId, List<OfferedPoint>> points =
                spare.isEmpty() ? Map.of() : OfferedPoint.on(tables, leader, spare.keySet());
        Set<Expendable> dropped = new HashSet<>();
        for (DeviceRoom device : devices) {
            List<Expendable> going =
                    points.getOrDefault(device.id(), List.of()).stream()
                            .filter(point ->
                                    givesWay(point, device, spare.getOrDefault(device.id(), 0L)))
                            .<Expendable>map(OfferedPoint::data)
                            .filter(point -> !dropped.contains(point))
                            .toList();
            dropped.addAll(going);
            commands.addAll(commands(going, device));
        }
        relieved.addAll(devicesOf(dropped));
        return new Deletions(commands, relieved);
    }

    /**
     * Returns the space above the headroom of each device. It is negative where a copy has stopped.
     */
    private Map<DeviceId, Long> spareBytes() {
        Map<DeviceId, Long> spare = new HashMap<>();
        devices.forEach(device ->
                spare.put(device.id(), device.freeBytes() - device.limits().headroomBytes()));
        RewriteRule.reservations(tables)
                .forEach((mirror, reserved) ->
                        spare.computeIfPresent(
                                tables.locations().require(mirror).device(),
                                (_, bytes) -> bytes - reserved.remainingBytes()));
        // A copy stops up to one page above the headroom.
        refusedCopies()
                .flatMap(mirror -> tables.locations().get(mirror).stream())
                .map(LocationRow::device)
                .distinct()
                .forEach(device ->
                        spare.computeIfPresent(
                                device, (_, bytes) -> bytes - SpaceLimits.FULL_BYTES));
        return spare;
    }

    /**
     * Dropping a point repeats its transfer, so one that frees little stays until the device is
     * nearly full. It then goes even if a snapshot shares its data, because that snapshot may be
     * next.
     */
    private static boolean givesWay(OfferedPoint point, DeviceRoom device, long spareBytes) {
        if (device.isNearlyFull()) {
            return point.overwrittenBytes() > 0 || !point.known();
        }
        return point.ownBytes() >= device.limits().nearlyFullBytes() / 4
                && point.currentBytes() > spareBytes;
    }

    /**
     * Returns the devices that the cluster's own data has nearly filled, and that neither
     * compression nor a move is about to relieve.
     *
     * @param overdue tests for the devices that have been nearly full for {@link #MOVE_TIMEOUT}
     */
    public List<DeviceRoom> unrelieved(Predicate<DeviceId> overdue) {
        List<DeviceRoom> found = new ArrayList<>(devices);
        found.removeIf(device ->
                !device.isNearlyFull()
                        || device.isFileSystemFull()
                        || device.report().load().compressing());
        if (!found.isEmpty()) {
            Availability availability = new Availability(tables, leader);
            Set<DeviceId> sources = sourcesOfMoves(availability);
            found.removeIf(device ->
                    (sources.contains(device.id()) && !overdue.test(device.id()))
                            || availability.missing().contains(device.id()));
        }
        return found;
    }

    /** Returns the devices with a retiring mirror whose replacement can be completed. */
    private Set<DeviceId> sourcesOfMoves(Availability availability) {
        Set<MirrorId> stuck = new HashSet<>(refusedCopies().toList());
        leader.findings().stalled().stream().forEach(copy -> copy.target().ifPresent(stuck::add));
        return Views.unsettled(tables, MAX_UNSETTLED).stream()
                .map(entry -> tables.extents().require(entry.getKey()))
                .filter(row ->
                        !row.retiring().isEmpty()
                                && row.mirrors().stream()
                                                .filter(mirror ->
                                                        !row.retiring().contains(mirror)
                                                                && availability.has(mirror)
                                                                && !stuck.contains(mirror))
                                                .count()
                                        >= tables.volumes()
                                                .require(row.volume())
                                                .policy()
                                                .mirrors())
                .flatMap(row -> row.retiring().stream())
                .map(mirror -> tables.locations().require(mirror).device())
                .collect(Collectors.toSet());
    }

    private Stream<MirrorId> refusedCopies() {
        return leader.refusedCopies().map(SpaceDemand.RefusedCopy::mirror);
    }

    /**
     * Returns the deletions that end the shortage of a device which has been unrelieved for {@link
     * #LASTING}. They must free at least half of the level, or the shortage would be back at once.
     */
    public Deletions deleteRecoveryData(DeviceRoom device) {
        if (!DeletionRule.settings(tables).deleteSnapshotsForSpace()) {
            return new Deletions(List.of(), Set.of());
        }
        long level = device.limits().nearlyFullBytes();
        List<Expendable> going =
                new RecoveryData(tables, leader)
                                .freeing(
                                        device.id(),
                                        Math.max(level - device.freeBytes(), level / 2),
                                        _ -> true)
                                .stream()
                                .limit(MAX_DELETIONS)
                                .toList();
        return new Deletions(commands(going, device), devicesOf(going));
    }

    private List<Command> commands(List<Expendable> going, DeviceRoom device) {
        if (going.isEmpty()) {
            return List.of();
        }
        String where = new SpaceUsers(tables, leader).forEvent(device);
        List<Command> commands = new ArrayList<>();
        Map<String, List<Long>> points = new TreeMap<>();
        for (Expendable data : going) {
            switch (data) {
                case Expendable.Volume(DeletedVolume row, _, _) ->
                        commands.add(
                                new Command.PurgeVolume(
                                        row.volume(),
                                        row.deletedMillis(),
                                        "to free space on device " + where));
                case Expendable.Point(String group, ReplicationPoint point, _) ->
                        points.computeIfAbsent(group, _ -> new ArrayList<>()).add(point.id());
                case Expendable.Snapshot(SnapshotRow row) ->
                        commands.add(new Command.ExpireSnapshot(row.volume(), row.id(), where));
            }
        }
        points.forEach((group, ids) -> commands.add(new Command.DropPoints(group, ids, where)));
        return List.copyOf(commands);
    }

    private Set<DeviceId> devicesOf(Collection<Expendable> data) {
        return data.stream()
                .flatMap(each -> each.volumes().stream())
                .distinct()
                .flatMap(id -> tables.volumes().require(id).extents().stream())
                .flatMap(id -> tables.extents().require(id).mirrors().stream())
                .map(mirror -> tables.locations().require(mirror).device())
                .collect(Collectors.toSet());
    }
}
