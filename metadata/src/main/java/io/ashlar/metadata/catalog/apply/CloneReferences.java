package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.SnapshotGroups;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;

/**
 * Maintains the reference counts that clones hold on their parent snapshots. If a snapshot is
 * deleted while clones refer to it, its row is only marked as deleted, and is removed when the last
 * reference is dropped. Likewise, the row of a deleted volume is removed only when its last
 * snapshot is removed. A deleted volume whose snapshots were kept also keeps its name, until the
 * last of them is deleted.
 */
final class CloneReferences {
    private CloneReferences() {}

    /** Whether the parent snapshot is taken and not deleted. */
    static boolean canClone(TablesView tables, Origin origin) {
        return tables.snapshots().has(origin.key(), row -> row.taken() && !row.deleted());
    }

    /** Adds a reference to the parent snapshot, if there is one. */
    static void acquire(Tables tables, Optional<Origin> origin) {
        origin.ifPresent(from -> {
            SnapshotRow row = tables.snapshots().require(from.key());
            tables.put(Schema.SNAPSHOTS, row.key(), row.withReferences(row.references() + 1));
        });
    }

    /** Drops a reference to the parent snapshot, if there is one. */
    static void release(Tables tables, Optional<Origin> origin) {
        origin.ifPresent(from -> {
            SnapshotRow row = tables.snapshots().require(from.key());
            SnapshotRow now = row.withReferences(row.references() - 1);
            tables.put(Schema.SNAPSHOTS, row.key(), now);
            if (now.deleted()) {
                removeIfUnused(tables, now);
            }
        });
    }

    /**
     * Deletes a snapshot, but keeps its row while clones refer to it. Deleting a planned snapshot
     * deletes its whole group.
     */
    static void delete(Tables tables, SnapshotRow row) {
        for (SnapshotRow each : SnapshotGroups.withGroup(tables, row)) {
            HoldChanges.forget(tables, each.key());
            SnapshotRow now = each.asDeleted();
            tables.put(Schema.SNAPSHOTS, each.key(), now);
            releaseName(tables, tables.volumes().require(each.volume()));
            removeIfUnused(tables, now);
        }
    }

    static void releaseName(Tables tables, VolumeRow volume) {
        if (ownsName(tables, volume) && !Views.hasName(tables, volume)) {
            VolumeChanges.removeName(tables, volume);
        }
    }

    private static boolean ownsName(TablesView tables, VolumeRow volume) {
        return tables.names().get(volume.name()).equals(Optional.of(volume.id()));
    }

    private static void removeIfUnused(Tables tables, SnapshotRow row) {
        if (row.references() > 0) {
            return;
        }
        SnapshotChanges.end(tables, row);
        release(tables, row.origin());
        VolumeRow volume = tables.volumes().require(row.volume());
        if (volume.deleted()) {
            removeIfUnused(tables, volume);
        }
    }

    /**
     * Deletes a volume, but keeps its row while it has snapshots.
     *
     * @param keepSnapshots whether to delete only the snapshots that are not taken yet or belong to
     *     a job
     */
    static void delete(Tables tables, VolumeRow volume, boolean keepSnapshots) {
        if (!keepSnapshots && ownsName(tables, volume)) {
            // Otherwise each snapshot's deletion would search for another that keeps the name.
            VolumeChanges.removeName(tables, volume);
        }
        if (volume.deleted()) {
            Views.namedSnapshots(tables, volume.id()).forEach(row -> delete(tables, row));
            return;
        }
        ScheduleChanges.forget(tables, volume.id());

        SelectorChanges.forget(tables, volume.id());
        List<SnapshotRow> snapshots = Views.snapshots(tables, volume.id());
        snapshots.stream()
                .filter(row -> !(keepSnapshots && row.taken()))
                .forEach(row -> delete(tables, row));
        VolumeRow now = volume.asDeleted().withOrigin(Optional.empty());
        tables.put(Schema.VOLUMES, volume.id(), now);
        releaseName(tables, now);
        release(tables, volume.parent()); // its snapshots hold their own references
        removeIfUnused(tables, now);
    }

    private static void removeIfUnused(Tables tables, VolumeRow volume) {
        if (!Views.hasSnapshot(tables, volume.id(), _ -> true)) {
            VolumeChanges.remove(tables, volume);
        }
    }

    static Outcome originLeft(Tables tables, Event.OriginLeft e) {
        Optional<VolumeRow> row =
                tables.volumes()
                        .get(e.volume())
                        .filter(v -> v.origin().isPresent() && v.lease().epoch() == e.epoch());
        if (row.isEmpty()) {
            return new Stale("volume " + e.volume() + " or its lease changed");
        }
        tables.put(Schema.VOLUMES, e.volume(), row.get().withOrigin(Optional.empty()));
        release(tables, row.get().parent());
        return Outcome.DONE;
    }

    static Outcome flattenRequested(Tables tables, Event.FlattenRequested e) {
        Optional<VolumeRow> row =
                tables.volumes().get(e.volume()).filter(v -> v.origin().isPresent());
        if (row.isEmpty()) {
            return new Stale("volume " + e.volume() + " is gone or has no parent");
        }
        tables.put(Schema.VOLUMES, e.volume(), row.get().asFlattening());
        return Outcome.DONE;
    }

    static Outcome trimmed(Tables tables, Event.VolumeTrimmed e) {
        Optional<VolumeRow> row = tables.volumes().get(e.volume()).filter(VolumeRow::deleted);
        if (row.isEmpty()) {
            return new Stale("volume " + e.volume() + " is gone or is not deleted");
        }
        tables.put(Schema.VOLUMES, e.volume(), row.get().asTrimmed());
        return Outcome.DONE;
    }
}
