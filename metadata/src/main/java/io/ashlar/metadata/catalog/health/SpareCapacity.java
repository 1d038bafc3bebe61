package io.ashlar.metadata.catalog.health;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.CopyTargets;
import io.ashlar.metadata.catalog.rules.CopyTargets.Choice;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.model.ServerReport.DeviceSpace;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * Finds out whether the other servers have the space to rebuild the mirrors of the largest one, by
 * choosing targets for them as a repair would. A mirror for which too few servers or zones would
 * remain does not count: no amount of space would help.
 *
 * <p>For each device class, it tries the server with the most data and the one with the most usable
 * space. If a server has many mirrors, a sample of them stands for all its data.
 */
final class SpareCapacity {

    /** The size of a server's sample. A device has at least one mirror from each range in it. */
    private static final int MAX_MIRRORS = 256;

    /** A sample comes from this many ranges of mirror ids, so that it has old and new volumes. */
    private static final int RANGES = 8;

    private static final Set<SpaceRule.Work> ALL = Set.of(SpaceRule.Work.values());

    private final TablesView tables;
    private final ServerId lost;
    private final Placement placement;
    private final SpaceRule space;
    private final CopyTargets targets;
    private final Map<VolumePolicy, Boolean> placeable = new HashMap<>();
    private long unplacedBytes;
    private Optional<String> example = Optional.empty();

    private SpareCapacity(TablesView tables, LeaderView leader, ServerId lost) {
        this.tables = tables;
        this.lost = lost;
        this.placement = Placement.over(tables, leader);
        this.space = SpaceRule.of(tables, leader).withoutDrills();
        this.targets = new CopyTargets(placement, space);
    }

    static List<Problem> find(TablesView tables, LeaderView leader) {
        Map<DeviceId, DeviceSpace> reported = leader.spaces();
        if (reported.isEmpty()) {
            return List.of();
        }
        Map<DeviceRow, DeviceSpace> devices = new LinkedHashMap<>();
        for (DeviceRow device : tables.devices().rows()) {
            DeviceSpace known = reported.get(device.id());
            if (known != null && device.online()) {
                devices.put(device, known);
            }
        }
        Set<ServerId> largest = new TreeSet<>(largest(devices, DeviceSpace::usedBytes));
        largest.addAll(largest(devices, DeviceSpace::usableBytes));
        return largest.stream()
                .flatMap(
                        server -> new SpareCapacity(tables, leader, server).check(devices).stream())
                .toList();
    }

    /** Returns the largest server of each device class, by this measure. */
    private static List<ServerId> largest(
            Map<DeviceRow, DeviceSpace> devices, ToLongFunction<DeviceSpace> measure) {
        Map<Optional<DeviceClass>, Map<ServerId, Long>> sums = new HashMap<>();
        devices.forEach((device, known) ->
                sums.computeIfAbsent(device.deviceClass(), _ -> new TreeMap<>())
                        .merge(device.server(), measure.applyAsLong(known), Long::sum));
        return sums.values().stream()
                .map(servers ->
                        Collections.max(servers.entrySet(), Map.Entry.comparingByValue()).getKey())
                .toList();
    }

    private Optional<Problem> check(Map<DeviceRow, DeviceSpace> devices) {
        Map<DeviceRow, DeviceSpace> own = new LinkedHashMap<>(devices);
        own.keySet().removeIf(device -> !device.server().equals(lost));
        if (fitsAnywhere(own, devices.keySet())) {
            return Optional.empty();
        }
        Views.devicesOf(tables, lost).forEach(device -> placement.exclude(device.id()));
        own.forEach((device, known) ->
                rebuild(device.id(), known.usedBytes(), MAX_MIRRORS / own.size()));
        return example.map(reason ->
                ProblemKind.NO_SPARE_CAPACITY.of(
                        lost.name(),
                        Advice.of(
                                "if server '%s' failed, mirrors with about %s of data could not be rebuilt for lack of space, such as %s, or delete volumes or snapshots, which %s lists",
                                lost,
                                new ByteSize(unplacedBytes),
                                reason,
                                Action.SHOW_SPACE.on())));
    }

    /** Whether each other device could take all the lost mirrors, so that none need be read. */
    private boolean fitsAnywhere(Map<DeviceRow, DeviceSpace> own, Set<DeviceRow> devices) {
        long used = own.values().stream().mapToLong(DeviceSpace::usedBytes).sum();
        long allocated =
                own.keySet().stream()
                        .mapToLong(device -> Views.usage(tables, device.id()).bytes())
                        .sum();
        return devices.stream()
                .filter(device -> !own.containsKey(device))
                .allMatch(device ->
                        used <= space.available(device.id(), ALL)
                                && Placement.fits(
                                        device,
                                        Views.usage(tables, device.id()).bytes() + allocated));
    }

    private void rebuild(DeviceId device, long usedBytes, int maxMirrors) {
        boolean complete = Views.usage(tables, device).mirrors() <= maxMirrors;
        List<ExtentRow> rows = sample(device, complete ? 1 : RANGES, maxMirrors);
        long sampledBytes = rows.stream().mapToLong(space::copyBytes).sum();
        double weight = complete ? 1 : Math.max(1, (double) usedBytes / Math.max(1, sampledBytes));
        rows.forEach(row -> rebuild(row, weight));
    }

    private List<ExtentRow> sample(DeviceId device, int ranges, int maxMirrors) {
        List<ExtentRow> rows = new ArrayList<>();
        long width = Math.ceilDiv(tables.cluster().next().nextMirror(), ranges);
        for (int i = 0; i < ranges; i++) {
            tables.placed()
                    .page(
                            new DeviceMirror(device, new MirrorId(i * width + 1)),
                            new DeviceMirror(device, new MirrorId((i + 1) * width)),
                            Math.max(1, maxMirrors / ranges))
                    .forEach(at -> rows.add(tables.extents().require(at.getValue().extent())));
        }
        return rows;
    }

    /** Places the replacement of one mirror, which stands for {@code weight} times its data. */
    private void rebuild(ExtentRow row, double weight) {
        VolumeRow volume = tables.volumes().require(row.volume());
        if (!placeable.computeIfAbsent(
                volume.policy(), policy -> placement.shortage("", policy).isEmpty())) {
            return;
        }
        List<MirrorId> staying =
                row.mirrors().stream()
                        .filter(mirror -> !row.retiring().contains(mirror))
                        .filter(mirror -> !Views.serverOf(tables, mirror).equals(lost))
                        .toList();
        long sources = staying.stream().filter(row.inSync()::contains).count();
        if (sources == 0 || staying.size() >= volume.policy().mirrors()) {
            return;
        }
        long bytes = space.copyBytes(row);
        switch (targets.choose(volume, row, staying, sources == 1, Optional.empty())) {
            case Choice.Found found ->
                    space.reserve(
                            SpaceRule.Work.RESYNC, found.device(), (long) (bytes * (weight - 1)));
            case Choice.NoSpace none ->
                    unplaced(
                            volume,
                            bytes * weight,
                            "to server '"
                                    + tables.devices().require(none.closest()).server()
                                    + "'");
            // Enough servers and zones remain, so their devices have reached the overcommit limit.
            case Choice.NoDevice _ ->
                    unplaced(
                            volume,
                            bytes * weight,
                            "to a server without a mirror of it, whose devices are overcommitted");
        }
    }

    private void unplaced(VolumeRow volume, double bytes, String where) {
        unplacedBytes += (long) bytes;
        if (example.isEmpty()) {
            example =
                    Optional.of(
                            "one of volume '%s': add a device%s %s"
                                    .formatted(
                                            Views.reference(tables, volume),
                                            volume.policy()
                                                    .deviceClass()
                                                    .map(name -> " of class '" + name + "'")
                                                    .orElse(""),
                                            where));
        }
    }
}
