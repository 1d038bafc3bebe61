package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.DeletionRule;
import io.ashlar.metadata.catalog.rules.JobRule;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.catalog.rules.StorageQuotaRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import java.util.Optional;

/** Writes and removes schedules of all kinds, and applies the runs of snapshot schedules. */
final class ScheduleChanges {
    private ScheduleChanges() {}

    static Outcome set(Tables tables, Event.ScheduleSet e) {
        Schedule schedule = e.schedule();
        Optional<Schedule> before = VolumeSchedules.find(tables, schedule.id());
        // The kinds differ here, and stored logs must be applied as they were first.
        boolean isNew =
                switch (schedule) {
                    case ScheduleRow _ -> tables.schedules().get(schedule.id()).isEmpty();
                    case JobRow _ -> schedule.id() == e.expected().nextVolume();
                };
        boolean fits = isNew ? tables.cluster().next().equals(e.expected()) : before.isPresent();
        List<Schedule> conflicting =
                VolumeSchedules.samePurpose(tables, schedule.volumes(), schedule.settings())
                        .stream()
                        .filter(row -> row.id() != schedule.id())
                        .toList();
        if (!fits
                || !schedule.volumes().stream().allMatch(volume -> JobRule.isAlive(tables, volume))
                || !conflicting.stream().allMatch(row -> SelectorRule.isDerived(tables, row))) {
            return new Stale("the id counters, a volume or a schedule changed");
        }
        if (isNew) {
            tables.putCluster(tables.cluster().withNext(e.expected().afterSnapshots(1)));
        }
        SelectorChanges.override(
                tables,
                schedule.id(),
                schedule.volumes(),
                conflicting.stream().map(Schedule::id).toList());
        return new Applied(VolumeSchedules.answer(tables, put(tables, schedule, e.atMillis())));
    }

    /** Gives a volume a schedule with this id, or changes the settings of the one that it has. */
    static Schedule put(
            Tables tables, long id, VolumeId volume, ScheduleSettings settings, long atMillis) {
        List<VolumeId> volumes = List.of(volume);
        return put(
                tables,
                VolumeSchedules.find(tables, id)
                        .map(row -> row.with(id, volumes, settings))
                        .orElseGet(() -> Schedule.created(id, volumes, settings, atMillis)),
                atMillis);
    }

    /** Writes each setting to its table, and returns the schedule's own row. */
    private static Schedule put(Tables tables, Schedule schedule, long atMillis) {
        ScheduleSettings settings = schedule.settings();
        Schedule row = schedule.with(settings.inRow());
        if (row instanceof JobRow job) {
            // New settings may fix an error, so a failed job does not wait for its retry.
            row =
                    job.with(
                            tables.jobs()
                                    .get(job.id())
                                    .map(JobRow::state)
                                    .map(state -> state.failures() > 0 ? state.request() : state)
                                    .orElse(job.state()));
        }
        putRow(tables, row);
        DrillChanges.schedule(tables, row.id(), settings.drillEvery(), atMillis);
        VolumeSchedules.setCalendar(tables, row.id(), settings.calendar());
        return row;
    }

    static void putRow(Tables tables, Schedule schedule) {
        switch (schedule) {
            case ScheduleRow row -> tables.put(Schema.SCHEDULES, row.id(), row);
            case JobRow row -> tables.put(Schema.JOBS, row.id(), row);
        }
    }

    static Outcome removed(Tables tables, Event.ScheduleRemoved e) {
        if (tables.schedules().get(e.schedule()).isEmpty()) {
            return new Stale("schedule " + e.schedule() + " is gone");
        }
        remove(tables, e.schedule());
        if (e.snapshots()) {
            List<SnapshotRow> own =
                    Views.findSnapshots(
                            tables,
                            row ->
                                    row.schedule() == e.schedule()
                                            && !DeletionRule.hidesSnapshots(tables, row.volume()));
            for (SnapshotRow row : own) {
                // A planned snapshot may already have been deleted with its group.
                if (!row.deleted() && tables.snapshots().get(row.key()).isPresent()) {
                    CloneReferences.delete(tables, row);
                }
            }
        }
        return Outcome.DONE;
    }

    /** Removes a schedule of any kind, if it exists. */
    static void remove(Tables tables, long id) {
        tables.jobs().get(id).ifPresent(job -> JobChanges.remove(tables, job));
        tables.schedules().get(id).ifPresent(_ -> tables.remove(Schema.SCHEDULES, id));
        VolumeSchedules.setCalendar(tables, id, Optional.empty());
    }

    static Outcome fired(Tables tables, Event.ScheduleFired e) {
        Optional<ScheduleRow> schedule =
                tables.schedules().get(e.schedule()).filter(row -> row.lastMillis() != e.moment());
        if (schedule.isEmpty() || !SnapshotChanges.fit(tables, e.expected(), e.snapshots())) {
            return new Stale("schedule " + e.schedule() + ", the id counters or a volume changed");
        }
        if (StorageQuotaRule.exceededWhenApplied(tables, schedule.get(), e)) {
            return new Stale("a quota no longer allows the snapshots of schedule " + e.schedule());
        }
        tables.put(Schema.SCHEDULES, e.schedule(), schedule.get().at(e.moment()));
        SnapshotChanges.put(tables, e.snapshots());
        return Outcome.DONE;
    }

    static Outcome failed(Tables tables, Event.ScheduleFailed e) {
        Optional<ScheduleRow> schedule =
                tables.schedules().get(e.schedule()).filter(row -> row.lastMillis() != e.moment());
        if (schedule.isEmpty()) {
            return new Stale("schedule " + e.schedule() + " changed");
        }
        tables.put(Schema.SCHEDULES, e.schedule(), schedule.get().at(e.moment()).with(e.reason()));
        return Outcome.DONE;
    }

    static Outcome expired(Tables tables, Event.SnapshotExpired e) {
        Optional<SnapshotRow> row =
                Views.snapshot(tables, e.volume(), e.snapshot())
                        .filter(snapshot -> snapshot.schedule() != 0 && !snapshot.deleted());
        if (row.isEmpty()) {
            return new Stale(
                    "snapshot " + e.snapshot() + " is deleted, or was not created by a schedule");
        }
        CloneReferences.delete(tables, row.get());
        return Outcome.DONE;
    }

    /** Records the result of a schedule's last snapshots. An empty reason means success. */
    static void recordResult(Tables tables, SnapshotRow snapshot, String reason) {
        tables.schedules()
                .get(snapshot.schedule())
                .filter(row -> !row.failure().equals(reason))
                .ifPresent(row -> tables.put(Schema.SCHEDULES, row.id(), row.with(reason)));
    }

    /** Removes a deleted volume from all schedules. A schedule is removed with its last volume. */
    static void forget(Tables tables, VolumeId volume) {
        for (Schedule row : VolumeSchedules.all(tables, List.of(volume))) {
            if (row.volumes().size() == 1) {
                remove(tables, row.id());
                continue;
            }
            if (row instanceof JobRow) {
                JobChanges.deleteSnapshots(tables, row.id(), volume);
            }
            putRow(tables, row.without(volume));
        }
        tables.remove(Schema.BACKUPS, volume);
    }
}
