package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.SnapshotGroups;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotGroup.Stage;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import java.util.Optional;

/**
 * Applies the events that record the progress of a snapshot group, which captures several volumes
 * at the same instant. It also applies the events that cancel a snapshot that was requested but not
 * yet taken.
 */
final class SnapshotGroupChanges {
    private SnapshotGroupChanges() {}

    static Outcome advanced(Tables tables, Event.SnapshotAdvanced e) {
        Optional<SnapshotRow> row =
                SnapshotGroups.planned(tables, e.volume(), e.snapshot())
                        .filter(planned -> planned.group().isPresent())
                        .filter(planned ->
                                SnapshotGroups.canAdvance(tables, planned, e.epoch(), e.stage()));
        if (row.isEmpty()) {
            return new Stale("snapshot " + e.snapshot() + " or its volume's lease changed");
        }
        SnapshotGroup group = row.get().group().orElseThrow();
        tables.put(
                Schema.SNAPSHOTS,
                row.get().key(),
                row.get().inGroup(group.at(e.stage(), e.epoch())));
        return new Applied(SnapshotGroups.answer(tables, group.first()));
    }

    /** Records one snapshot point of a group. The last one marks the whole group as taken. */
    static void recordPoint(Tables tables, SnapshotRow row) {
        SnapshotGroup group = row.group().orElseThrow();
        tables.put(Schema.SNAPSHOTS, row.key(), row.inGroup(group.at(Stage.CUT, group.epoch())));
        List<SnapshotRow> all = SnapshotGroups.planned(tables, group.first());
        if (all.stream().allMatch(each -> !each.cuts().isEmpty())) {
            ScheduleChanges.recordResult(tables, row, "");
            for (SnapshotRow each : all) {
                SnapshotGroup of = each.group().orElseThrow();
                tables.put(
                        Schema.SNAPSHOTS, each.key(), each.inGroup(of.at(Stage.TAKEN, of.epoch())));
                tables.remove(Schema.PLANNED, each.id());
            }
        }
    }

    static Outcome givenUp(Tables tables, Event.SnapshotGivenUp e) {
        Optional<SnapshotRow> row = SnapshotGroups.planned(tables, e.volume(), e.snapshot());
        if (row.isEmpty()) {
            return new Stale("snapshot " + e.snapshot() + " is not planned any more");
        }
        ScheduleChanges.recordResult(tables, row.get(), e.reason());
        CloneReferences.delete(tables, row.get());
        return Outcome.DONE;
    }
}
