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
 * Keeps what clones inherit: a snapshot that is deleted, or whose volume is, loses its name only,
 * and goes when its last heir has. With the last snapshot of a deleted volume goes the volume.
 */
final class CloneReferences {

    private CloneReferences() {}

    /** Whether there is such an origin to inherit from. */
    static boolean canClone(TablesView tables, Origin origin) {
        return tables.snapshots()
                .get(origin.key())
                .filter(row -> row.taken() && !row.deleted())
                .isPresent();
    }

    /** There is one heir more. */
    static void acquire(Tables tables, Optional<Origin> origin) {
        origin.ifPresent(from -> {
            SnapshotRow row = tables.snapshots().get(from.key()).orElseThrow();
            tables.snapshots().put(row.key(), row.withHeirs(row.heirs() + 1));
        });
    }

    /** There is one heir less. */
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
     * A snapshot is deleted: it goes, or stays for its heirs. With one that is not taken go the
     * others of its group.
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

    /** A volume is deleted, and its snapshots are: it goes, or stays for their heirs. */
    static void delete(Tables tables, VolumeRow volume) {
        tables.names().remove(volume.name());
        ScheduleChanges.forget(tables, volume.id());
        JobChanges.forget(tables, volume.id());
        List<SnapshotRow> snapshots = Views.snapshots(tables, volume.id());
        snapshots.forEach(row -> delete(tables, row));
        VolumeRow now = volume.asDeleted().withOrigin(Optional.empty());
        tables.volumes().put(volume.id(), now);
        release(tables, volume.origin()); // its snapshots have it themselves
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
