package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.DeviceMirror;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotLabels;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.model.VolumeExtent;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Read-only lookups that combine rows of several tables. */
public final class Views {

    private Views() {}

    public static Optional<VolumeView> volume(TablesView tables, VolumeId id) {
        return tables.volumes().get(id).map(row -> of(tables, row, snapshots(tables, id)));
    }

    /** Returns the answer that shows a volume, which must exist. */
    public static Answer.Volume answer(TablesView tables, VolumeId id) {
        return new Answer.Volume(volume(tables, id).orElseThrow());
    }

    /** Returns the view of a volume that was just created, without a scan for its snapshots. */
    public static VolumeView ofNew(TablesView tables, VolumeId id) {
        return of(tables, tables.volumes().require(id), List.of());
    }

    private static VolumeView of(TablesView tables, VolumeRow volume, List<SnapshotRow> snapshots) {
        List<ExtentRow> extents = new ArrayList<>(volume.extents().size());
        Map<MirrorId, LocationRow> locations = new HashMap<>();
        Map<ServerId, ServerRow> servers = new HashMap<>();
        for (ExtentId id : volume.extents()) {
            ExtentRow extent = tables.extents().require(id);
            extents.add(extent);
            for (MirrorId mirror : extent.mirrors()) {
                LocationRow location = tables.locations().require(mirror);
                locations.put(mirror, location);
                servers.computeIfAbsent(location.server(), tables.servers()::require);
            }
        }
        volume.lease()
                .holder()
                .ifPresent(h -> servers.computeIfAbsent(h.server(), tables.servers()::require));
        return new VolumeView(
                volume,
                extents,
                locations,
                servers,
                snapshots,
                originCuts(tables, volume, snapshots),
                FlattenRule.mustCopy(tables, volume));
    }

    /**
     * Returns the snapshot points of the parent snapshot. There is at most one parent: a clone and
     * its snapshots never have different parents.
     */
    private static List<ExtentCut> originCuts(
            TablesView tables, VolumeRow volume, List<SnapshotRow> snapshots) {
        return parent(volume, snapshots)
                .flatMap(origin -> tables.snapshots().get(origin.key()))
                .map(SnapshotRow::cuts)
                .orElse(List.of());
    }

    static Optional<Origin> parent(VolumeRow volume, List<SnapshotRow> snapshots) {
        return volume.parent()
                .or(() -> snapshots.stream().flatMap(row -> row.origin().stream()).findFirst());
    }

    /** Finds a server, or refuses the request. */
    public static ServerRow server(TablesView tables, ServerId id) {
        return tables.servers()
                .get(id)
                .orElseThrow(() -> Refusal.notFound("no server '" + id + "'"));
    }

    /** Finds the volume that has this name, and refuses a deleted one. */
    public static VolumeRow named(TablesView tables, String name) {
        VolumeRow row = namedOrRetained(tables, name);
        if (row.recoverable()) {
            throw Refusal.notFound(DeletionRule.wasDeleted(tables, row));
        }
        if (row.deleted()) {
            throw Refusal.notFound(
                    "volume '%s' was deleted, and only its snapshots are kept".formatted(name));
        }
        return row;
    }

    /**
     * Finds the volume that has this name. It may be retained: deleted, with snapshots that were
     * kept.
     */
    public static VolumeRow namedOrRetained(TablesView tables, String name) {
        return tables.names()
                .get(name)
                .flatMap(tables.volumes()::get)
                .orElseThrow(() -> Refusal.notFound("no volume '" + name + "'"));
    }

    /** Whether a volume has its name. A deleted volume keeps it while it has named snapshots. */
    public static boolean hasName(TablesView tables, VolumeRow volume) {
        return volume.live()
                || (!DeletionRule.hidesSnapshots(tables, volume)
                        && hasSnapshot(tables, volume.id(), row -> !row.deleted()));
    }

    /** Whether a volume has such a snapshot. It reads no row after the first match. */
    public static boolean hasSnapshot(
            TablesView tables, VolumeId volume, Predicate<SnapshotRow> wanted) {
        SnapshotKey from = SnapshotKey.first(volume);
        while (true) {
            var next = tables.snapshots().page(from, SnapshotKey.last(volume), 1);
            if (next.isEmpty()) {
                return false;
            }
            SnapshotRow row = next.getFirst().getValue();
            if (wanted.test(row)) {
                return true;
            }
            from = new SnapshotKey(volume, new SnapshotId(row.id().value() + 1));
        }
    }

    /**
     * Searches the snapshots of all volumes. Each row has a point for each extent, so the whole
     * table may not fit into the heap.
     */
    public static List<SnapshotRow> findSnapshots(
            TablesView tables, Predicate<SnapshotRow> wanted) {
        List<SnapshotRow> rows = new ArrayList<>();
        tables.snapshots()
                .scan((_, row) -> {
                    if (wanted.test(row)) {
                        rows.add(row);
                    }
                });
        return rows;
    }

    /** Returns a volume's name, or an empty string if it does not exist. */
    public static String name(TablesView tables, VolumeId volume) {
        return tables.volumes().get(volume).map(VolumeRow::name).orElse("");
    }

    /** Returns the device that holds a mirror, which must exist. */
    public static DeviceRow device(TablesView tables, MirrorId mirror) {
        return tables.devices().require(tables.locations().require(mirror).device());
    }

    /** Returns all snapshots of a volume, oldest first. */
    public static List<SnapshotRow> snapshots(TablesView tables, VolumeId volume) {
        return tables.snapshots().rows(SnapshotKey.first(volume), SnapshotKey.last(volume));
    }

    /** Returns the snapshots of a volume that are not deleted. */
    public static List<SnapshotRow> namedSnapshots(TablesView tables, VolumeId volume) {
        return snapshots(tables, volume).stream().filter(row -> !row.deleted()).toList();
    }

    public static Optional<SnapshotRow> namedSnapshot(
            TablesView tables, VolumeId volume, String name) {
        return namedSnapshots(tables, volume).stream()
                .filter(row -> row.name().equals(name))
                .findFirst();
    }

    /**
     * Returns the snapshots of a volume that are neither deleted nor temporary snapshots of a job.
     */
    public static List<SnapshotRow> keptSnapshots(TablesView tables, VolumeId volume) {
        return namedSnapshots(tables, volume).stream()
                .filter(row -> !JobRule.owns(tables, row))
                .toList();
    }

    public static Optional<SnapshotRow> snapshot(
            TablesView tables, VolumeId volume, SnapshotId id) {
        return tables.snapshots().get(new SnapshotKey(volume, id));
    }

    /** Returns the first rows of {@link TablesView#unsettled()}. */
    public static List<Map.Entry<ExtentId, VolumeId>> unsettled(TablesView tables, int maximum) {
        return tables.unsettled().page(new ExtentId(1), new ExtentId(Long.MAX_VALUE), maximum);
    }

    /** Returns the server that holds a mirror, which must exist. */
    public static ServerId serverOf(TablesView tables, MirrorId mirror) {
        return tables.locations().require(mirror).server();
    }

    public static List<ServerId> liveServers(TablesView tables) {
        return tables.servers().rows().stream()
                .filter(ServerRow::alive)
                .map(ServerRow::id)
                .toList();
    }

    public static Stream<DeviceRow> devicesOf(TablesView tables, ServerId server) {
        return tables.devices().rows().stream().filter(row -> row.server().equals(server));
    }

    /** Returns a device, if it exists and belongs to this server. */
    public static Optional<DeviceRow> deviceOnServer(
            TablesView tables, DeviceId device, ServerId server) {
        return tables.devices().get(device).filter(row -> row.server().equals(server));
    }

    public static boolean holdsMirrors(TablesView tables, DeviceId device) {
        return usage(tables, device).mirrors() > 0;
    }

    /**
     * Whether all devices of these locations exist. One may have been removed since the event was
     * planned.
     */
    public static boolean allDevicesExist(TablesView tables, List<LocationRow> locations) {
        return locations.stream().allMatch(l -> tables.devices().get(l.device()).isPresent());
    }

    /** Returns a snapshot's labels. */
    public static Map<String, String> labels(TablesView tables, SnapshotKey snapshot) {
        return tables.table(Schema.SNAPSHOT_LABELS)
                .get(snapshot)
                .map(SnapshotLabels::labels)
                .orElse(Map.of());
    }

    /** Returns the text that names a volume to an operator ({@link VolumeReference}). */
    public static String reference(TablesView tables, VolumeRow volume) {
        return VolumeReference.of(volume, hasName(tables, volume));
    }

    /** Returns the ids of those of these volumes that exist. */
    public static List<VolumeId> ids(TablesView tables, List<String> names) {
        return names.stream().flatMap(name -> tables.names().get(name).stream()).toList();
    }

    /** Returns the extents of a volume. Reads them lazily. */
    public static Stream<ExtentRow> extents(TablesView tables, VolumeRow volume) {
        return volume.extents().stream().map(tables.extents()::require);
    }

    /** Returns the space that is allocated on a device. */
    public static Usage usage(TablesView tables, DeviceId device) {
        return tables.usage().get(device).orElse(Usage.NONE);
    }

    /** Visits the mirrors on a device. */
    public static void scanMirrors(
            TablesView tables, DeviceId device, BiConsumer<DeviceMirror, VolumeExtent> visitor) {
        tables.placed().scan(DeviceMirror.first(device), DeviceMirror.last(device), visitor);
    }

    /** Returns the first mirrors on a device. */
    public static List<Map.Entry<DeviceMirror, VolumeExtent>> firstMirrors(
            TablesView tables, DeviceId device, int maximum) {
        return tables.placed().page(DeviceMirror.first(device), DeviceMirror.last(device), maximum);
    }
}
