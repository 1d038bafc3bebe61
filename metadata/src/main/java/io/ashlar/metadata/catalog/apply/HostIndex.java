package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Maintains the index {@code published}: the volumes and snapshots of each NVMe host. */
final class HostIndex {
    private HostIndex() {}

    /** Updates the index after a volume's row changed. Empty means that it does not exist. */
    static void volume(Tables tables, Optional<VolumeRow> before, Optional<VolumeRow> after) {
        replace(tables, volumeEntries(before), volumeEntries(after));
    }

    /** Updates the index after a snapshot's row changed. */
    static void snapshot(Tables tables, Optional<SnapshotRow> before, Optional<SnapshotRow> after) {
        replace(tables, snapshotEntries(before), snapshotEntries(after));
    }

    private static Map<HostSubsystem, Long> volumeEntries(Optional<VolumeRow> volume) {
        return volume.filter(row -> !row.deleted())
                .map(row -> entries(row.publications(), row.id(), Optional.empty()))
                .orElse(Map.of());
    }

    private static Map<HostSubsystem, Long> snapshotEntries(Optional<SnapshotRow> snapshot) {
        return snapshot.filter(row -> !row.deleted())
                .map(row -> entries(row.publications(), row.volume(), Optional.of(row.id())))
                .orElse(Map.of());
    }

    private static Map<HostSubsystem, Long> entries(
            Publications publications, VolumeId volume, Optional<SnapshotId> snapshot) {
        Map<HostSubsystem, Long> entries = new TreeMap<>();
        for (Publication row : publications.hosts()) {
            entries.put(new HostSubsystem(row.node(), volume, snapshot), row.number());
        }
        return entries;
    }

    private static void replace(
            Tables tables, Map<HostSubsystem, Long> before, Map<HostSubsystem, Long> after) {
        for (HostSubsystem key : before.keySet()) {
            if (!after.containsKey(key)) {
                tables.remove(Schema.PUBLISHED, key);
            }
        }
        after.forEach((key, number) -> {
            if (!number.equals(before.get(key))) {
                tables.put(Schema.PUBLISHED, key, number);
            }
        });
    }
}
