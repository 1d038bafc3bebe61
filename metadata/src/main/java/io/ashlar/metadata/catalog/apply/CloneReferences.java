package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.apply.ApplyResult.Applied;
import io.ashlar.metadata.catalog.apply.ApplyResult.Stale;
import io.ashlar.metadata.catalog.rules.SnapshotGroups;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;

/**
 * Maintains the reference counts that clones hold on their parent snapshots. If a snapshot is
 * deleted while clones refer to it, its row is only marked as deleted, and is removed when the last
 * reference is dropped. Likewise, the row of a deleted volume is removed only when its last
 * snapshot is removed.
 */
final class CloneReferences {

    private CloneReferences() {}

    /** Whether the parent snapshot is taken and not deleted. */
    static boolean canClone(TablesView tables, Origin origin) {
        return tables.snapshots()
                .get(origin.key())
                .filter(row -> row.taken() && !row.deleted())
                .isPresent();
    }

    /** Adds a reference to the parent snapshot, if there is one. */
    static void acquire(Tables tables, Optional<Origin> origin) {
        origin.ifPresent(from -> {
            SnapshotRow row = tables.snapshots().get(from.key()).orElseThrow();
            tables.snapshots().put(row.key(), row.withHeirs(row.heirs() + 1));
        });
    }

    /** Drops a reference to the parent snapshot, if there is one. */
    static void release(Tables tables, Optional<Origin> origin) {
        origin.ifPresent(from -> {
            SnapshotRow row = tables.snapshots().get(from.key()).orElseThrow();
            SnapshotRow now = row.withHeirs(row.heirs() - 1);
            tables.snapshots().put(row.key(), now);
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
            SnapshotRow now = each.asDeleted();
            tables.snapshots().put(each.key(), now);
            removeIfUnused(tables, now);
        }
    }

    private static void removeIfUnused(Tables tables, SnapshotRow row) {
        if (row.heirs() > 0) {
            return;
        }
        SnapshotChanges.end(tables, List.of(row));
        release(tables, row.origin());
        VolumeRow volume = tables.volumes().get(row.volume()).orElseThrow();
        if (volume.deleted()) {
            removeIfUnused(tables, volume);
        }
    }

    /** Deletes a volume and its snapshots, but keeps its row while clones refer to one of them. */
    static void delete(Tables tables, VolumeRow volume) {
        tables.names().remove(volume.name());
        ScheduleChanges.forget(tables, volume.id());
        JobChanges.forget(tables, volume.id());
        List<SnapshotRow> snapshots = Views.snapshots(tables, volume.id());
        snapshots.forEach(row -> delete(tables, row));
        VolumeRow now = volume.asDeleted().withOrigin(Optional.empty());
        tables.volumes().put(volume.id(), now);
        release(tables, volume.origin()); // its snapshots hold their own references
        removeIfUnused(tables, now);
    }

    private static void removeIfUnused(Tables tables, VolumeRow volume) {
        if (Views.snapshots(tables, volume.id()).isEmpty()) {
            VolumeChanges.remove(tables, volume);
        }
    }

    static ApplyResult originLeft(Tables tables, Event.OriginLeft e) {
        Optional<VolumeRow> row =
                tables.volumes()
                        .get(e.volume())
                        .filter(v -> v.origin().isPresent() && v.lease().epoch() == e.epoch());
        if (row.isEmpty()) {
            return new Stale("volume " + e.volume() + " or its lease changed");
        }
        tables.volumes().put(e.volume(), row.get().withOrigin(Optional.empty()));
        release(tables, row.get().origin());
        return new Applied(new Answer.Done());
    }
}
