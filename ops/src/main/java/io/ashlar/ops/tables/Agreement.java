package io.ashlar.ops.tables;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.coordinator.SharedHistory;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import io.ashlar.ops.tables.Inventory.Found;
import io.ashlar.ops.tables.ServerWords.CutWords;
import io.ashlar.ops.tables.ServerWords.DeviceWords;
import io.ashlar.ops.tables.ServerWords.MirrorWords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Compares the mapping tables with the contents of devices, for {@code ashlar metadata check}. A
 * running server corrects some mismatches by itself. This class reports those that a server could
 * not correct, and those that it would correct by deleting data. Does no I/O.
 */
public final class Agreement {

    private final TablesView tables;
    private final Map<DeviceId, DeviceWords> devices = new HashMap<>();
    private final Map<Long, Found> mirrors = new TreeMap<>();
    private final Map<Long, Found> known = new HashMap<>();
    private final Map<String, List<String>> findings = new TreeMap<>();
    private int compared;

    private Agreement(TablesView tables) {
        this.tables = tables;
    }

    /**
     * One mismatch.
     *
     * @param volume the volume's name, or the path of a device
     */
    public record Finding(String volume, String text) {

        @Override
        public String toString() {
            return "%s: %s".formatted(volume, text);
        }
    }

    /**
     * Compares the tables with server descriptions. Devices without a description are skipped.
     *
     * @throws io.ashlar.common.error.StorageException as {@link Inventory#of}
     */
    public static CheckReport of(TablesView tables, List<ServerWords> servers) {
        Agreement agreement = new Agreement(tables);
        if (!servers.isEmpty()) {
            agreement.collect(Inventory.of(servers), servers);
        }
        tables.locations().scan((_, at) -> agreement.compare(at));
        tables.extents().scan((_, extent) -> agreement.compareWrites(extent));
        agreement.mirrors.values().forEach(agreement::unknown);
        List<Finding> findings = new ArrayList<>();
        agreement.findings.forEach(
                (volume, texts) -> texts.forEach(text -> findings.add(new Finding(volume, text))));
        int[] counts = new int[2];
        tables.volumes().scan((_, _) -> counts[0]++);
        tables.devices().scan((_, _) -> counts[1]++);
        return new CheckReport(
                counts[0], agreement.devices.size(), counts[1], agreement.compared, findings);
    }

    private void collect(Inventory inventory, List<ServerWords> servers) {
        tables.cluster()
                .id()
                .filter(cluster -> !cluster.value().equals(inventory.cluster()))
                .ifPresent(cluster -> {
                    throw StorageException.invalid(
                            "the devices belong to cluster %s, but the tables belong to cluster %s"
                                    .formatted(inventory.cluster(), cluster));
                });
        for (ServerWords server : servers) {
            for (DeviceWords device : server.devices()) {
                DeviceId id = new DeviceId(device.id());
                devices.put(id, device);
                if (tables.devices().get(id).isEmpty()) {
                    add(device.path(), "this device is not in the tables");
                }
            }
        }
        inventory.mirrors().forEach(found -> mirrors.put(found.mirror().id(), found));
    }

    /**
     * Checks one mirror of the tables, and removes it from {@code mirrors}. The mirrors left there
     * at the end are not in the tables.
     */
    private void compare(LocationRow at) {
        Optional<Found> found = Optional.ofNullable(mirrors.remove(at.mirror().value()));
        Optional<DeviceWords> device = Optional.ofNullable(devices.get(at.device()));
        if (found.isEmpty() && device.isEmpty()) {
            return;
        }
        compared++;
        ExtentRow extent = tables.extents().get(at.extent()).orElseThrow();
        VolumeRow volume = tables.volumes().get(extent.volume()).orElseThrow();
        if (found.isEmpty()) {
            // A mirror need not exist before its extent's first epoch.
            if (extent.inSync().contains(at.mirror()) && !extent.history().isEmpty()) {
                add(
                        volume.name(),
                        "mirror %s is recorded as in sync but is not on %s, where the tables place it"
                                .formatted(at.mirror(), device.orElseThrow().path()));
            }
            return;
        }
        Found there = found.get();
        known.put(at.mirror().value(), there);
        if (!there.device().id().equals(at.device().value())) {
            add(
                    volume.name(),
                    "mirror %s is on %s, but the tables place it on device %s"
                            .formatted(at.mirror(), there, at.device()));
        }
        compare(volume, extent, at.mirror(), there);
        compareSnapshots(volume, there);
    }

    private void compare(VolumeRow volume, ExtentRow extent, MirrorId id, Found there) {
        MirrorWords description = there.mirror();
        if (description.extent() != extent.id().value()) {
            add(
                    volume.name(),
                    "mirror %s on %s belongs to extent %s, not to extent %s"
                            .formatted(id, there, description.extent(), extent.id()));
        } else if (description.accepted() > volume.lease().epoch()) {
            add(
                    volume.name(),
                    "mirror %s on %s accepted epoch %s, but the tables end at epoch %s: the tables are older than the mirror"
                            .formatted(id, there, description.accepted(), volume.lease().epoch()));
        } else if (description.stale() > 0 && extent.inSync().contains(id)) {
            add(
                    volume.name(),
                    "mirror %s on %s is recorded as in sync but lacks %s blocks"
                            .formatted(id, there, description.stale()));
        }
    }

    /**
     * Checks that all in-sync mirrors end at the same change, and that no other mirror has a later
     * one. Within an epoch, this is the only sign that the in-sync set changed after the tables
     * were written.
     */
    private void compareWrites(ExtentRow extent) {
        List<Found> here =
                extent.mirrors().stream()
                        .flatMap(id -> Optional.ofNullable(known.get(id.value())).stream())
                        .toList();
        Optional<Found> furthest =
                here.stream().max(Comparator.comparing(found -> found.mirror().last()));
        for (Found found : here) {
            MirrorWords description = found.mirror();
            Position last = furthest.orElseThrow().mirror().last();
            if (extent.inSync().contains(new MirrorId(description.id()))
                    && !endsAt(description.last(), last, extent)) {
                add(
                        description.volumeName(),
                        "mirror %s on %s is recorded as in sync but ends before mirror %s on %s: this can happen after a power cut; otherwise the tables are out of date"
                                .formatted(
                                        description.id(),
                                        found,
                                        furthest.get().mirror().id(),
                                        furthest.get()));
            }
        }
    }

    /**
     * Whether a mirror has the same last change as the mirror that is furthest ahead. Their epochs
     * may still differ, because a resync gives its target the current epoch even if nothing was
     * written in that epoch.
     */
    private static boolean endsAt(Position own, Position furthest, ExtentRow extent) {
        return own.equals(furthest)
                || SharedHistory.lastShared(own, extent.history()) == furthest.seq();
    }

    /** Reports a mirror that is not in the tables, unless it has only a restore drill's data. */
    private void unknown(Found found) {
        MirrorWords description = found.mirror();
        if (DrillVolume.isName(description.volumeName())) {
            return;
        }
        add(
                description.volumeName(),
                "mirror %s of volume %s is on %s but not in the tables: %s"
                        .formatted(
                                description.id(),
                                description.volume(),
                                found,
                                tables.cluster().knownMirrors().has(description.id())
                                        ? "its server deletes it when it starts"
                                        : "it is newer than the tables, and stays where it is"));
    }

    private void compareSnapshots(VolumeRow volume, Found there) {
        for (CutWords cut : there.mirror().snapshots()) {
            SnapshotKey key = new SnapshotKey(volume.id(), new SnapshotId(cut.snapshot()));
            if (tables.snapshots().get(key).isEmpty()
                    && !tables.cluster().knownSnapshots().has(cut.snapshot())) {
                add(
                        volume.name(),
                        "mirror %s on %s has snapshot %s, which is newer than the tables"
                                .formatted(there.mirror().id(), there, cut.snapshot()));
            }
        }
    }

    private void add(String volume, String text) {
        findings.computeIfAbsent(volume, _ -> new ArrayList<>()).add(text);
    }
}
