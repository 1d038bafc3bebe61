package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.ProtectionRule;
import io.ashlar.metadata.catalog.rules.RenameRule;
import io.ashlar.metadata.catalog.rules.SelectorQueue;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.DeletedVolume;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Takes a deleted volume's schedules, rewrite and former names out of the tables, so that no
 * periodic task works on it, and puts them back when it is undeleted.
 */
final class SavedVolumeState {
    private SavedVolumeState() {}

    static DeletedVolume.Saved remove(Tables tables, VolumeRow volume) {
        VolumeId id = volume.id();
        DeletedVolume.Saved saved =
                new DeletedVolume.Saved(
                        volume.formerNames(),
                        schedules(tables, id),
                        SelectorRule.assignments(tables, id),
                        tables.backups().get(id),
                        tables.rewrites().get(id).filter(row -> row.progress().mixed()));
        tables.put(
                Schema.VOLUMES,
                id,
                RewriteChanges.remove(tables, volume).withNames(volume.name(), List.of()));
        ScheduleChanges.forget(tables, id);

        SelectorChanges.forget(tables, id);
        return saved;
    }

    /** The order is stored: snapshot schedules come first. */
    private static List<DeletedVolume.Schedule> schedules(Tables tables, VolumeId id) {
        return VolumeSchedules.all(tables, List.of(id)).stream()
                .sorted(Comparator.comparing(row -> row.settings().kind()))
                .map(row ->
                        new DeletedVolume.Schedule(
                                row.id(),
                                VolumeSchedules.settings(tables, row),
                                ProtectionRule.isProtected(tables, row.id())))
                .toList();
    }

    /** Writes the row of an undeleted volume, and what was saved for it. */
    static void restore(Tables tables, VolumeRow volume, DeletedVolume deleted, long atMillis) {
        VolumeId id = volume.id();
        DeletedVolume.Saved saved = deleted.saved();
        List<String> former =
                volume.name().equals(deleted.name())
                        ? saved.formerNames().stream()
                                .filter(name -> !RenameRule.isTaken(tables, name, id))
                                .toList()
                        : List.of();
        VolumeRow named = volume.withNames(volume.name(), former);
        tables.put(Schema.VOLUMES, id, named);
        // Without a heartbeat, the rewrite counts as interrupted.
        saved.rewrite()
                .ifPresent(
                        row -> RewriteChanges.put(tables, named, row.updated(row.progress(), 0)));
        saved.lastBackup().ifPresent(row -> tables.put(Schema.BACKUPS, id, row));
        saved.schedules().forEach(row -> restore(tables, id, row, atMillis));
        SelectorChanges.put(tables, id, saved.assignments());
        if (!saved.assignments().isEmpty() && SelectorQueue.revision(tables) == 0) {
            SelectorQueue.restartScan(tables); // imported tables, whose selectors were removed
        }
        SelectorQueue.add(tables, id);
    }

    /**
     * The schedule keeps its id, because its snapshots refer to that. If it has continued for other
     * volumes, this one rejoins it.
     */
    private static void restore(
            Tables tables, VolumeId volume, DeletedVolume.Schedule saved, long atMillis) {
        long id = saved.id();
        Optional<Schedule> continued = VolumeSchedules.find(tables, id);
        if (continued.isPresent()) {
            ScheduleChanges.putRow(tables, continued.get().including(volume));
            return;
        }
        switch (ScheduleChanges.put(tables, id, volume, saved.settings(), atMillis)) {
            case ScheduleRow row -> {
                // A snapshot now would make the oldest one expire, which the user may have
                // come back for. The rules of a time zone may differ between peers, and must
                // not be used here.
                boolean zoned = saved.settings().calendar().isPresent();
                tables.put(
                        Schema.SCHEDULES,
                        id,
                        row.at(zoned ? atMillis : row.recurrence().latest(atMillis)));
            }
            // The time exceeds every earlier epoch, which fences a run from before the deletion.
            case JobRow row -> tables.put(Schema.JOBS, id, row.with(row.state().inEpoch(atMillis)));
        }
        if (saved.adminOnly()) {
            tables.put(Schema.PROTECTED_JOBS, id, id);
        }
    }
}
