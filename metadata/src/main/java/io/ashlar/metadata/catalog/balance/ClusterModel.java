package io.ashlar.metadata.catalog.balance;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.Availability;
import io.ashlar.metadata.catalog.rules.DeviceFill;
import io.ashlar.metadata.catalog.rules.KeyHolders;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.RewriteRule;
import io.ashlar.metadata.catalog.rules.SpaceRule;
import io.ashlar.metadata.catalog.rules.SpaceRule.Work;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.MirrorMove.Reason;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds the planner's model from the tables and the servers' reports. It reads all servers and
 * devices at once, but extents only on demand, so that a balanced cluster costs little.
 */
final class ClusterModel {

    /** The most unsettled extents to read. A cluster with more is being repaired. */
    private static final int MAX_UNSETTLED = 2048;

    /** The reservations that the model takes from the space rule. It counts the moves itself. */
    private static final Set<Work> OTHER_WORK = Set.of(Work.REWRITE, Work.RESYNC, Work.FLATTEN);

    static final ExtentId FIRST_EXTENT = new ExtentId(1);
    static final ExtentId LAST_EXTENT = new ExtentId(Long.MAX_VALUE);

    private final TablesView tables;
    private final LeaderView leader;
    private final Availability availability;
    private final Map<ServerId, ServerRow> servers = new LinkedHashMap<>();
    private final Map<DeviceId, DeviceModel> devices = new LinkedHashMap<>();
    private final List<Transfer> running = new ArrayList<>();

    /** The mirrors whose space counts as leaving their device. */
    private final Set<MirrorId> releasing = new HashSet<>();

    private final Map<ServerId, Map<MirrorId, Long>> sizes = new HashMap<>();
    private final Map<ServerId, Map<DeviceId, List<LocationRow>>> reported = new HashMap<>();
    private final Map<VolumeId, VolumeRow> volumes = new HashMap<>();
    private boolean repairing;
    private final Owners owners;

    ClusterModel(TablesView tables, LeaderView leader) {
        this.tables = tables;
        this.leader = leader;
        this.owners = new Owners(tables, leader);
        this.availability = new Availability(tables, leader);
        tables.servers().scan(servers::put);
        Map<DeviceId, DeviceFill> fills = DeviceFill.of(leader);
        SpaceRule space = SpaceRule.of(tables, leader);
        tables.devices()
                .scan((id, row) ->
                        devices.put(id, model(row, Optional.ofNullable(fills.get(id)), space)));
        readUnsettled();
        running.forEach(transfer -> expect(transfer, true));
    }

    private DeviceModel model(DeviceRow row, Optional<DeviceFill> fill, SpaceRule space) {
        ServerRow server = Objects.requireNonNull(servers.get(row.server()));
        return new DeviceModel(
                row.withSlow(leader.avoided().includes(row)),
                server.zone(),
                fill.isPresent()
                        && server.inService()
                        && !availability.missing().contains(row.id()),
                fill.map(DeviceFill::usedBytes).orElse(0L),
                fill.map(DeviceFill::freeBytes).orElse(0L),
                fill.isPresent() ? space.available(row.id(), OTHER_WORK) : 0,
                usage(row.id()).bytes());
    }

    private void readUnsettled() {
        List<Map.Entry<ExtentId, VolumeId>> page = Views.unsettled(tables, MAX_UNSETTLED);
        repairing = page.size() == MAX_UNSETTLED;
        for (Map.Entry<ExtentId, VolumeId> entry : page) {
            ExtentRow row = extent(entry.getKey());
            Transfer.of(tables, row).ifPresent(running::add);
            repairing |=
                    row.current().size() < volume(row.volume()).policy().mirrors()
                            || (row.move().isEmpty() && !row.retiring().isEmpty());
        }
    }

    /**
     * Adds the effect of a move to the fills of its devices, and to their concurrency if it is
     * {@code active}.
     */
    void expect(Transfer transfer, boolean active) {
        if (!releasing.add(transfer.from())) {
            return;
        }
        device(transfer.source()).ifPresent(source -> source.expectRelease(transfer.bytes()));
        device(transfer.target())
                .ifPresent(
                        target -> target.expectArrival(transfer.bytes() - copiedBytes(transfer)));
        if (active) {
            Stream.of(transfer.source(), transfer.target())
                    .flatMap(id -> device(id).stream())
                    .forEach(device -> device.occupy(transfer.bytes()));
        }
    }

    /** Returns the reported space of a move's new mirror, up to the size of the move. */
    long copiedBytes(Transfer transfer) {
        return transfer.to()
                .flatMap(to -> device(transfer.target()).flatMap(target -> size(target, to)))
                .map(bytes -> Math.min(bytes, transfer.bytes()))
                .orElse(0L);
    }

    List<DeviceModel> devices() {
        return List.copyOf(devices.values());
    }

    Optional<DeviceModel> device(DeviceId id) {
        return Optional.ofNullable(devices.get(id));
    }

    int serverCount() {
        return servers.size();
    }

    Owners owners() {
        return owners;
    }

    /** Whether a mirror's volume has its owner on the same machine. */
    boolean isLocal(MirrorModel mirror) {
        return owners.isAt(volume(extent(mirror.extent()).volume()), mirror.device().row.server());
    }

    /** Returns the moves that are in progress. */
    List<Transfer> running() {
        return running;
    }

    Usage usage(DeviceId device) {
        return Views.usage(tables, device);
    }

    ExtentRow extent(ExtentId id) {
        return tables.extents().require(id);
    }

    VolumeRow volume(VolumeId id) {
        return volumes.computeIfAbsent(id, _ -> tables.volumes().require(id));
    }

    /** Returns why the balancer waits, if it does. */
    Optional<String> pause() {
        for (ServerRow server : servers.values()) {
            if (server.inMaintenance()) {
                return Optional.of("server '%s' is in maintenance mode".formatted(server.id()));
            }
        }
        if (repairing
                || availability.missing().stream()
                        .anyMatch(device -> usage(device).mirrors() > 0)) {
            return Optional.of("mirrors are unreachable, out of sync, or being replaced");
        }
        for (ServerRow server : servers.values()) {
            ServerReport report = leader.report(server.id());
            if (server.alive() && !leader.reports().containsKey(server.id())) {
                return Optional.of("server '%s' has not reported yet".formatted(server.id()));
            }
            if (server.alive() && report.load().compressing()) {
                return Optional.of("server '%s' is compressing data".formatted(server.id()));
            }
        }
        return Optional.empty();
    }

    /** Returns the kinds of moves that may start now. */
    Set<Reason> permitted() {
        if (!tables.cluster().balancerEnabled()) {
            return Set.of(Reason.DRAIN);
        }
        if (pause().isPresent()) {
            return Set.of(Reason.DRAIN, Reason.FULL);
        }
        return tables.version().isAtLeast(ClusterVersion.V0_4_0)
                ? EnumSet.allOf(Reason.class)
                : EnumSet.complementOf(EnumSet.of(Reason.LOCALITY));
    }

    /** Returns why a mirror cannot start to move now, if it cannot. */
    Optional<String> hindrance(ExtentRow row, MirrorId mirror) {
        VolumeRow volume = volume(row.volume());
        if (row.move().isPresent()
                || !row.retiring().isEmpty()
                || row.mirrors().size() != volume.policy().mirrors()) {
            return Optional.of("a mirror of this extent is already being moved or replaced");
        }
        // The old mirror is removed only when all others are in sync.
        boolean othersInSync =
                row.mirrors().stream()
                        .filter(other -> !other.equals(mirror))
                        .filter(other -> !availability.mayBeKeptOut(row, other))
                        .allMatch(
                                other -> row.current().contains(other) && availability.has(other));
        if (!othersInSync || row.overridden() || !row.rolledBack().isEmpty()) {
            return Optional.of("another mirror of this extent is unreachable or out of sync");
        }
        if (!availability.has(mirror)) {
            return Optional.of("it is unreachable");
        }
        boolean served =
                servers.keySet().stream()
                        .anyMatch(id ->
                                availability.has(id)
                                        && KeyHolders.canServe(leader.reports(), volume, id));
        return served
                ? Optional.empty()
                : Optional.of("no live server has the volume's master key");
    }

    private DeviceModel deviceOf(MirrorId mirror) {
        return device(tables.locations().require(mirror).device()).orElseThrow();
    }

    /** Returns the model of a mirror. */
    MirrorModel mirror(ExtentRow row, MirrorId mirror) {
        VolumeRow volume = volume(row.volume());
        long extentBytes = volume.extentSize(row.index());
        List<DeviceModel> siblings = new ArrayList<>();
        long bytes = -1;
        for (MirrorId each : row.mirrors()) {
            DeviceModel device = deviceOf(each);
            if (!each.equals(mirror) && !row.retiring().contains(each)) {
                siblings.add(device);
            }
            if (row.inSync().contains(each)) {
                bytes = Math.max(bytes, size(device, each).orElse(-1L));
            }
        }
        DeviceModel device = deviceOf(mirror);
        return new MirrorModel(
                mirror,
                row.id(),
                volume.name(),
                row.index(),
                volume.policy(),
                device,
                siblings,
                bytes >= 0 ? bytes : Math.min(extentBytes, meanUnreportedSize(device)),
                RewriteRule.remainingBytes(tables, row),
                extentBytes);
    }

    /** Returns the model of a mirror if it can start to move now. */
    private Optional<MirrorModel> movable(ExtentRow row, MirrorId mirror) {
        return releasing.contains(mirror)
                        || !deviceOf(mirror).available
                        || hindrance(row, mirror).isPresent()
                ? Optional.empty()
                : Optional.of(mirror(row, mirror));
    }

    private Optional<Long> size(DeviceModel device, MirrorId mirror) {
        return Optional.ofNullable(sizes(device.row.server()).get(mirror));
    }

    private Map<MirrorId, Long> sizes(ServerId server) {
        return sizes.computeIfAbsent(
                server,
                _ -> {
                    Map<MirrorId, Long> known = new LinkedHashMap<>();
                    leader.report(server)
                            .load()
                            .mirrors()
                            .forEach(size -> known.put(size.mirror(), size.allocatedBytes()));
                    return known;
                });
    }

    private long meanUnreportedSize(DeviceModel device) {
        List<LocationRow> known = reportedOn(device);
        long knownBytes =
                known.stream().mapToLong(at -> size(device, at.mirror()).orElseThrow()).sum();
        return Math.max(0, device.usedBytes - knownBytes)
                / Math.max(1, usage(device.row.id()).mirrors() - known.size());
    }

    private List<LocationRow> reportedOn(DeviceModel device) {
        return reported.computeIfAbsent(device.row.server(), this::locateReported)
                .getOrDefault(device.row.id(), List.of());
    }

    /**
     * Groups a server's reported mirrors by device. A reported mirror that the tables have removed
     * is about to be deleted. Its device is no longer known, so its space counts as leaving each
     * device of the server.
     */
    private Map<DeviceId, List<LocationRow>> locateReported(ServerId server) {
        Map<DeviceId, List<LocationRow>> located = new HashMap<>();
        sizes(server)
                .forEach((mirror, bytes) -> {
                    Optional<LocationRow> at = tables.locations().get(mirror);
                    at.ifPresent(row ->
                            located.computeIfAbsent(row.device(), _ -> new ArrayList<>()).add(row));
                    if (at.isEmpty()
                            && tables.cluster().knownMirrors().has(mirror.value())
                            && releasing.add(mirror)) {
                        devices.values().stream()
                                .filter(device -> device.row.server().equals(server))
                                .forEach(device -> device.expectRelease(bytes));
                    }
                });
        return located;
    }

    /** Returns the movable mirrors on a device whose size its server reports. */
    List<MirrorModel> movableOn(DeviceModel device) {
        return reportedOn(device).stream()
                .flatMap(at -> movable(extent(at.extent()), at.mirror()).stream())
                .toList();
    }

    /** Returns up to {@code most} of the mirrors on a device, from this one on. */
    List<Map.Entry<DeviceMirror, VolumeExtent>> placed(DeviceMirror from, int most) {
        return tables.placed().page(from, DeviceMirror.last(from.device()), most);
    }

    /** Returns those of these mirrors that are movable. */
    List<MirrorModel> movable(List<Map.Entry<DeviceMirror, VolumeExtent>> placed) {
        return placed.stream()
                .flatMap(at ->
                        movable(extent(at.getValue().extent()), at.getKey().mirror()).stream())
                .toList();
    }

    /**
     * Whether a move could correct a mirror's class or zone. If not, no extent needs to be read.
     */
    boolean hasChoiceOfClassOrZone() {
        long zones = servers.values().stream().map(ServerRow::zone).distinct().count();
        return (zones > 1 && zones < servers.size())
                || devices.values().stream().map(DeviceModel::deviceClass).distinct().count() > 1;
    }

    /** Returns the movable mirrors of an extent that are in the wrong class or in a shared zone. */
    List<MirrorModel> misplaced(ExtentRow row) {
        VolumePolicy policy = volume(row.volume()).policy();
        List<DeviceModel> on = row.mirrors().stream().map(this::deviceOf).toList();
        if (on.stream().map(device -> device.zone).distinct().count() == on.size()
                && on.stream().allMatch(device -> policy.allowsClassOf(device.row))) {
            return List.of();
        }
        return movable(row).stream().filter(mirror -> mirror.violation().isPresent()).toList();
    }

    /** Returns the movable mirrors of an extent. */
    List<MirrorModel> movable(ExtentRow row) {
        return row.mirrors().stream().flatMap(mirror -> movable(row, mirror).stream()).toList();
    }
}
