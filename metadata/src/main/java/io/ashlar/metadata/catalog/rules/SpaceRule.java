package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorMove;
import io.ashlar.metadata.model.ServerReport.DeviceSpace;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.SpaceLimits;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.ExtentReservation;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides what space background work may take. Work may start on a device if its reported free
 * space covers the work, what all work in flight has yet to write, and the space that is left to
 * clients ({@link SpaceLimits}). A device without a report refuses nothing.
 *
 * <p>An instance holds the reservations that follow from one state of the tables and the reports,
 * so a new leader finds the same ones. Not thread-safe.
 */
public final class SpaceRule {

    /** The most unsettled extents that are searched for copies in progress. */
    private static final int MAX_UNSETTLED = 4096;

    /** The kinds of work that reserve space. */
    public enum Work {
        /** A rewrite, or the restore of a drill. */
        REWRITE,
        /** A repair, or the catch-up of a returning mirror. */
        RESYNC,
        MOVE,
        FLATTEN
    }

    private record Copy(ExtentId extent, DeviceId target) {}

    private static final Set<Work> ALL = Set.of(Work.values());

    private final TablesView tables;
    private final ReportedSizes sizes;
    private final Map<DeviceId, DeviceSpace> spaces;
    private final Map<Work, Map<DeviceId, Long>> reserved = new EnumMap<>(Work.class);
    private final Set<Copy> copying = new HashSet<>();
    private final Map<VolumeId, Long> grantedFlattens = new HashMap<>();
    private final Map<VolumeId, String> waitingFlattens = new TreeMap<>();

    /** Counts all reservations except those of the {@code asking} extents. */
    private SpaceRule(TablesView tables, LeaderView leader, Set<ExtentId> asking) {
        this.tables = tables;
        this.sizes = new ReportedSizes(tables, leader.reports());
        this.spaces = leader.spaces();
        if (!spaces.isEmpty()) {
            reserveRewrites(asking);
            DrillRule.running(tables)
                    .forEach(drill -> drill.volume().ifPresent(this::reserveDrill));
            Views.unsettled(tables, MAX_UNSETTLED)
                    .forEach(at -> reserveCopies(tables.extents().require(at.getKey())));
        }
        leader.loads()
                .flatMap(load -> load.demand().flattens().stream())
                .sorted(
                        Comparator.comparing((SpaceDemand.Flatten flatten) -> !flatten.running())
                                .thenComparing(SpaceDemand.Flatten::volume))
                .forEach(this::decide);
    }

    /** Finds the reservations of all work in flight. */
    public static SpaceRule of(TablesView tables, LeaderView leader) {
        return new SpaceRule(tables, leader, Set.of());
    }

    /** Whether a device has so little free space that recovery data may be deleted. */
    public static boolean nearlyFull(DeviceSpace space) {
        return space.freeBytes() < limits(space).nearlyFullBytes();
    }

    /** Whether a device has only the clients' headroom left, so that running work must stop. */
    public static boolean exhausted(DeviceSpace space) {
        return space.freeBytes() < limits(space).headroomBytes();
    }

    private static SpaceLimits limits(DeviceSpace space) {
        return new SpaceLimits(space.usableBytes());
    }

    /**
     * Returns the reason if a mirror of the volume cannot take more data. A need of 0 fits on any
     * device.
     *
     * @param bytesByExtent the additional bytes in each of the volume's extents, by index
     */
    public static Optional<String> shortage(
            TablesView tables, LeaderView leader, VolumeRow volume, List<Long> bytesByExtent) {
        SpaceRule rule = new SpaceRule(tables, leader, Set.copyOf(volume.extents()));
        return rule.shortage(rule.byDevice(volume, bytesByExtent));
    }

    /**
     * Returns the reason if the devices cannot take the reservations of a replica, which may span
     * several volumes.
     */
    public static Optional<String> shortage(
            TablesView tables, LeaderView leader, List<ExtentReservation> wanted) {
        SpaceRule rule =
                new SpaceRule(
                        tables,
                        leader,
                        wanted.stream().map(ExtentReservation::extent).collect(Collectors.toSet()));
        return rule.shortage(rule.byDevice(wanted));
    }

    /** Returns what the reservations of a replica need on each device. */
    public Map<DeviceId, Long> byDevice(List<ExtentReservation> wanted) {
        Map<DeviceId, Long> needs = new LinkedHashMap<>();
        for (ExtentReservation each : wanted) {
            tables.extents()
                    .require(each.extent())
                    .mirrors()
                    .forEach(mirror ->
                            needs.merge(deviceOf(mirror), each.remainingBytes(), Long::sum));
        }
        return needs;
    }

    /** Returns the reason if a device cannot take its additional bytes. */
    public Optional<String> shortage(Map<DeviceId, Long> needs) {
        return needs.entrySet().stream()
                .filter(need -> !fits(need.getKey(), need.getValue()))
                .findFirst()
                .map(need -> describe(need.getKey(), need.getValue()));
    }

    private void reserveRewrites(Set<ExtentId> except) {
        RewriteRule.reservations(tables)
                .forEach((mirror, reservation) -> {
                    LocationRow at = tables.locations().require(mirror);
                    if (!except.contains(at.extent())) {
                        reserve(Work.REWRITE, at.device(), reservation.remainingBytes());
                    }
                });
    }

    /** Unlike a rewrite's, this space is not kept from clients: the drill stops if they need it. */
    private void reserveDrill(DrillVolume volume) {
        DrillRule.reservations(tables, volume)
                .forEach((mirror, bytes) ->
                        reserve(
                                Work.REWRITE,
                                deviceOf(mirror),
                                Math.max(0, bytes - sizes.atLeast(mirror))));
    }

    /**
     * Counts the space of drills as free, because they give it up for a repair. Returns this rule.
     */
    public SpaceRule withoutDrills() {
        if (!spaces.isEmpty()) {
            DrillRule.running(tables).stream()
                    .flatMap(drill -> drill.volume().stream())
                    .forEach(volume ->
                            DrillRule.reservations(tables, volume)
                                    .forEach((mirror, bytes) ->
                                            reserve(
                                                    Work.REWRITE,
                                                    deviceOf(mirror),
                                                    -Math.max(bytes, sizes.atLeast(mirror)))));
        }
        return this;
    }

    /** A retiring mirror counts too, because the next plan may keep it. */
    private void reserveCopies(ExtentRow row) {
        for (MirrorId mirror : row.mirrors()) {
            if (!row.inSync().contains(mirror)) {
                boolean moved = row.move().map(MirrorMove::to).equals(Optional.of(mirror));
                DeviceId target = deviceOf(mirror);
                reserve(
                        moved ? Work.MOVE : Work.RESYNC,
                        target,
                        Math.max(0, sizes.ofCopy(row) - sizes.atLeast(mirror)));
                copying.add(new Copy(row.id(), target));
            }
        }
    }

    /** Grants a flatten its space, or records why it waits. One that runs may use the slack. */
    private void decide(SpaceDemand.Flatten flatten) {
        Optional<VolumeRow> volume = tables.volumes().get(flatten.volume());
        if (volume.isEmpty()) {
            return;
        }
        Map<DeviceId, Long> needs = byDevice(volume.get(), flatten.bytesByExtent());
        needs.keySet().retainAll(spaces.keySet());
        long headroom = needs.isEmpty() ? 0 : Long.MAX_VALUE;
        for (Map.Entry<DeviceId, Long> need : needs.entrySet()) {
            SpaceLimits limits = limits(space(need.getKey()));
            long slack = flatten.running() ? limits.startBytes() - limits.headroomBytes() : 0;
            if (need.getValue() - slack > available(need.getKey(), ALL)) {
                waitingFlattens.put(flatten.volume(), describe(need.getKey(), need.getValue()));
                return;
            }
            headroom = Math.min(headroom, limits.headroomBytes());
        }
        needs.forEach((device, bytes) -> reserve(Work.FLATTEN, device, bytes));
        grantedFlattens.put(flatten.volume(), headroom);
    }

    /** Returns what the mirrors of a volume need on each device, without needs of 0. */
    private Map<DeviceId, Long> byDevice(VolumeRow volume, List<Long> bytesByExtent) {
        Map<DeviceId, Long> needs = new LinkedHashMap<>();
        for (int i = 0; i < Math.min(bytesByExtent.size(), volume.extents().size()); i++) {
            if (bytesByExtent.get(i) > 0) {
                ExtentRow row = tables.extents().require(volume.extents().get(i));
                for (MirrorId mirror : row.mirrors()) {
                    needs.merge(deviceOf(mirror), bytesByExtent.get(i), Long::sum);
                }
            }
        }
        return needs;
    }

    private DeviceId deviceOf(MirrorId mirror) {
        return tables.locations().require(mirror).device();
    }

    private DeviceSpace space(DeviceId device) {
        return spaces.getOrDefault(device, new DeviceSpace(device, 0, 0));
    }

    /** Returns the flattens that may copy, each with the least headroom of its devices. */
    public Map<VolumeId, Long> grantedFlattens() {
        return grantedFlattens;
    }

    /** Returns the flattens that must wait, each with the reason. */
    public Map<VolumeId, String> waitingFlattens() {
        return waitingFlattens;
    }

    /**
     * Estimates the space that a new mirror of an extent needs: a copy, and the rest of a rewrite.
     */
    public long copyBytes(ExtentRow row) {
        return sizes.ofCopy(row) + RewriteRule.remainingBytes(tables, row);
    }

    /** Whether the reservations include a copy of this extent to this device. */
    public boolean isCopying(ExtentId extent, DeviceId target) {
        return copying.contains(new Copy(extent, target));
    }

    /** Adds a reservation for work that the tables and reports do not show. */
    public void reserve(Work work, DeviceId device, long bytes) {
        reserved.computeIfAbsent(work, _ -> new HashMap<>()).merge(device, bytes, Long::sum);
    }

    private long reserved(DeviceId device, Set<Work> kinds) {
        long bytes = 0;
        for (Work work : kinds) {
            bytes += reserved.getOrDefault(work, Map.of()).getOrDefault(device, 0L);
        }
        return bytes;
    }

    /**
     * Returns the bytes that new work may take on a device. It is negative if even an empty mirror
     * must not be added, because its volume's writes would soon fail.
     *
     * @param honoured the kinds of work whose reservations count
     */
    public long available(DeviceId device, Set<Work> honoured) {
        DeviceSpace space = spaces.get(device);
        return space == null
                ? Long.MAX_VALUE
                : space.freeBytes() - reserved(device, honoured) - limits(space).startBytes();
    }

    /** Whether new work of this size may start on a device. A need of 0 fits on any device. */
    public boolean fits(DeviceId device, long bytes) {
        return bytes == 0 || bytes <= available(device, ALL);
    }

    /** Describes a need that a device cannot meet. */
    public String describe(DeviceId device, long bytes) {
        DeviceRow row = tables.devices().require(device);
        long others = reserved(device, ALL);
        return "it needs %s on device %s of server '%s', which has %s available (%s free, less %s kept for clients%s)"
                .formatted(
                        new ByteSize(bytes),
                        row.path(),
                        row.server(),
                        new ByteSize(Math.max(0, available(device, ALL))),
                        new ByteSize(space(device).freeBytes()),
                        new ByteSize(limits(space(device)).startBytes()),
                        others == 0
                                ? ""
                                : " and " + new ByteSize(others) + " reserved for other work");
    }
}
