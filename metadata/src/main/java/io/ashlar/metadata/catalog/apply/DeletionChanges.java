package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.RenameRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Applies the events that delete, undelete, purge or protect a volume, or change the settings for
 * deletion.
 */
final class DeletionChanges {
    private DeletionChanges() {}

    static Outcome configured(Tables tables, Event.DeletionConfigured e) {
        tables.put(Schema.DELETION_SETTINGS, DeletionSettings.KEY, e.settings());
        return Outcome.DONE;
    }

    static Outcome deleted(Tables tables, Event.VolumeDeleted e) {
        return ifUnchanged(
                tables, e, volume -> deletePermanently(tables, volume, e.keepSnapshots()));
    }

    private static Outcome ifUnchanged(
            Tables tables, Event.VolumeDeleted e, Consumer<VolumeRow> delete) {
        Optional<VolumeRow> row =
                tables.volumes()
                        .get(e.volume())
                        .filter(v -> e.snapshots() ? Views.hasName(tables, v) : v.live())
                        .filter(v -> e.name().isEmpty() || v.name().equals(e.name()))
                        .filter(v -> v.lease().equals(e.expected()));
        if (row.isEmpty()) {
            return new Stale(
                    "volume " + e.volume() + " is gone, or was granted or renamed meanwhile");
        }
        VolumeRow volume = row.get();
        if (!e.snapshots()
                && !e.keepSnapshots()
                && !Views.keptSnapshots(tables, volume.id()).isEmpty()) {
            return new Stale("volume " + e.volume() + " got a snapshot meanwhile");
        }
        delete.accept(volume);
        return Outcome.DONE;
    }

    private static void deletePermanently(Tables tables, VolumeRow volume, boolean keepSnapshots) {
        Optional<DeletedVolume> kept = DeletionRule.find(tables, volume.id());
        CloneReferences.delete(
                tables,
                kept.isPresent()
                        ? volume.published(volume.publications().empty())
                        : RewriteChanges.remove(tables, volume),
                keepSnapshots);
        kept.ifPresent(row -> tables.remove(Schema.DELETED_VOLUMES, row.key()));
        kept.flatMap(row -> row.saved().rewrite())
                .ifPresent(row -> SourceChanges.leaveHoldToRunner(tables, row));
    }

    static Outcome softDeleted(Tables tables, Event.VolumeSoftDeleted e) {
        if (tables.volumes().get(e.deletion().volume()).filter(VolumeRow::deleted).isPresent()) {
            return new Stale("volume " + e.deletion().volume() + " was purged meanwhile");
        }
        return ifUnchanged(tables, e.deletion(), volume -> keep(tables, volume, e));
    }

    private static void keep(Tables tables, VolumeRow volume, Event.VolumeSoftDeleted e) {
        DeletedVolume row =
                DeletionRule.find(tables, volume.id())
                        .map(earlier -> earlier.withSnapshotsDeleted().keptUntil(e.expiresMillis()))
                        .orElseGet(() ->
                                new DeletedVolume(
                                        volume.id(),
                                        volume.name(),
                                        e.atMillis(),
                                        e.expiresMillis(),
                                        e.deletion().keepSnapshots(),
                                        SavedVolumeState.remove(tables, volume)));
        tables.put(Schema.DELETED_VOLUMES, row.key(), row);
        for (SnapshotRow snapshot : Views.namedSnapshots(tables, volume.id())) {
            if (!snapshot.taken()) {
                CloneReferences.delete(tables, snapshot);
            } else if (!row.keepSnapshots()) {
                HoldChanges.forget(tables, snapshot.key());
                if (!snapshot.publications().rows().isEmpty()) {
                    tables.put(
                            Schema.SNAPSHOTS,
                            snapshot.key(),
                            snapshot.withPublications(snapshot.publications().empty()));
                }
            }
        }
        VolumeRow before = tables.volumes().require(volume.id());
        VolumeRow fenced =
                before.published(
                        new Publications(before.publications().changes(), List.of())
                                .with(
                                        DeletedVolume.NODE,
                                        /* readOnly= */ true,
                                        /* shared= */ false));
        tables.put(Schema.VOLUMES, volume.id(), fenced);
        RewriteChanges.countChange(tables, before);
        CloneReferences.releaseName(tables, fenced);
    }

    static Outcome undeleted(Tables tables, Event.VolumeUndeleted e) {
        Optional<DeletedVolume> row = find(tables, e.volume(), e.deletedMillis());
        if (row.isEmpty() || RenameRule.isTaken(tables, e.name(), e.volume())) {
            return new Stale("volume " + e.volume() + " or the name '" + e.name() + "' changed");
        }
        VolumeRow before = tables.volumes().require(e.volume());
        if (Views.hasName(tables, before)) {
            VolumeChanges.removeName(tables, before);
        }
        VolumeChanges.addName(tables, e.name(), before);
        tables.remove(Schema.DELETED_VOLUMES, row.get().key());
        RewriteChanges.countChange(tables, before);
        SavedVolumeState.restore(
                tables,
                before.published(before.publications().empty()).withNames(e.name(), List.of()),
                row.get(),
                e.atMillis());
        return new Outcome.Applied(Views.answer(tables, e.volume()));
    }

    static Outcome purged(Tables tables, Event.VolumePurged e) {
        Optional<DeletedVolume> row = find(tables, e.volume(), e.deletedMillis());
        if (row.isEmpty()) {
            return new Stale("volume " + e.volume() + " was undeleted or purged meanwhile");
        }
        deletePermanently(tables, tables.volumes().require(e.volume()), row.get().keepSnapshots());
        return Outcome.DONE;
    }

    private static Optional<DeletedVolume> find(
            Tables tables, VolumeId volume, long deletedMillis) {
        return DeletionRule.find(tables, volume)
                .filter(row -> row.deletedMillis() == deletedMillis);
    }
}
