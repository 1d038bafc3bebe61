package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.JobRule;
import io.ashlar.metadata.catalog.rules.SelectorQueue;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Assignment;
import io.ashlar.metadata.model.SelectedVolume;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Applies the events of selectors. None of them deletes a backup, or a snapshot that is kept. */
final class SelectorChanges {
    private SelectorChanges() {}

    static Outcome set(Tables tables, Event.SelectorSet e) {
        Optional<SelectorRow> before = SelectorRule.find(tables, e.labels(), e.settings());
        if (before.isEmpty()
                && tables.table(Schema.SELECTORS).rows().size() >= SelectorRow.MAX_SELECTORS) {
            return new Outcome.Stale("another selector was created meanwhile");
        }
        long id = before.map(SelectorRow::id).orElseGet(() -> VolumeChanges.allocateId(tables));
        tables.put(Schema.SELECTORS, id, new SelectorRow(id, e.labels(), e.settings()));
        SelectorQueue.restartScan(tables);
        return Outcome.DONE;
    }

    static Outcome removed(Tables tables, Event.SelectorRemoved e) {
        if (tables.table(Schema.SELECTORS).get(e.id()).isEmpty()) {
            return new Outcome.Stale("selector " + e.id() + " is gone");
        }
        tables.remove(Schema.SELECTORS, e.id());
        SelectorQueue.restartScan(tables);
        return Outcome.DONE;
    }

    static Outcome applied(Tables tables, Event.SelectorsApplied e) {
        if (e.revision() != SelectorQueue.revision(tables)) {
            return new Outcome.Stale("the selectors were changed or applied meanwhile");
        }
        for (Event.SelectorsApplied.Change change : e.changes()) {
            if (JobRule.isAlive(tables, change.volume())
                    && SelectorQueue.version(tables, change.volume()) == change.version()) {
                apply(tables, change, e.atMillis());
            }
        }
        SelectorQueue.advance(tables, e.scanPosition());
        return Outcome.DONE;
    }

    private static void apply(Tables tables, Event.SelectorsApplied.Change change, long atMillis) {
        VolumeId volume = change.volume();
        List<Assignment> next = new ArrayList<>();
        for (Event.SelectorsApplied.Planned planned : change.assignments()) {
            Assignment row = planned.assignment();
            long id =
                    row.schedule() == 0 && planned.settings().isPresent()
                            ? VolumeChanges.allocateId(tables)
                            : row.schedule();
            planned.settings()
                    .ifPresent(settings ->
                            ScheduleChanges.put(tables, id, volume, settings, atMillis));
            next.add(new Assignment(row.selectors(), row.state(), id));
        }
        for (Assignment old : SelectorRule.assignments(tables, volume)) {
            if (next.stream().noneMatch(row -> row.schedule() == old.schedule())) {
                ScheduleChanges.remove(tables, old.schedule());
            }
        }
        put(tables, volume, next);
        SelectorQueue.remove(tables, volume);
    }

    /**
     * Lets a schedule that a user has set take precedence. If it was derived, it becomes the
     * volume's own.
     *
     * @param replaced the derived schedules that conflict with it, which are removed
     */
    static void override(
            Tables tables, long schedule, List<VolumeId> volumes, List<Long> replaced) {
        replaced.forEach(id -> ScheduleChanges.remove(tables, id));
        for (VolumeId volume : volumes) {
            List<Assignment> before = SelectorRule.assignments(tables, volume);
            List<Assignment> next =
                    before.stream()
                            .map(row ->
                                    row.schedule() == schedule || replaced.contains(row.schedule())
                                            ? new Assignment(
                                                    row.selectors(), Assignment.State.OWN, 0)
                                            : row)
                            .toList();
            if (!next.equals(before)) {
                put(tables, volume, next);
                SelectorQueue.add(tables, volume);
            }
        }
    }

    /** Forgets a deleted volume, after its schedules were removed. */
    static void forget(Tables tables, VolumeId volume) {
        put(tables, volume, List.of());
        SelectorQueue.remove(tables, volume);
    }

    static void put(Tables tables, VolumeId volume, List<Assignment> assignments) {
        if (assignments.equals(SelectorRule.assignments(tables, volume))) {
            return;
        }
        if (assignments.isEmpty()) {
            tables.remove(Schema.SELECTED, volume);
        } else {
            tables.put(Schema.SELECTED, volume, new SelectedVolume(volume, assignments));
        }
    }
}
