package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.ScheduleCounts;
import io.ashlar.metadata.catalog.rules.SelectorQueue;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.model.Assignment;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.SelectedVolume;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSchedule;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Maintains the indexes of schedules, and queues the volumes whose derived schedules a write may
 * affect. In each method, an empty value means that the row does not exist.
 */
record ScheduleIndex(Tables tables) {
    /** What the indexes need of a schedule. */
    private record Indexed(
            long id, String counter, List<VolumeId> volumes, int keep, boolean failing) {
        static Indexed of(Schedule row) {
            return new Indexed(
                    row.id(),
                    row instanceof JobRow ? ScheduleCounts.JOBS : ScheduleCounts.SNAPSHOT_SCHEDULES,
                    row.volumes(),
                    row.settings().keep(),
                    !row.failure().isEmpty());
        }
    }

    /** Fills the empty indexes. */
    void build() {
        tables.jobs().scan((_, row) -> add(Indexed.of(row)));
        tables.schedules().scan((_, row) -> add(Indexed.of(row)));
        tables.table(Schema.SELECTED).scan((_, row) -> count(row, 1));
    }

    void volume(Optional<VolumeRow> before, Optional<VolumeRow> after) {
        after.filter(VolumeRow::live)
                .filter(row -> !row.labels().equals(before.map(VolumeRow::labels).orElse(Map.of())))
                .ifPresent(row -> SelectorQueue.add(tables, row.id()));
    }

    void schedule(Optional<? extends Schedule> before, Optional<? extends Schedule> after) {
        changed(before.map(Indexed::of), after.map(Indexed::of));
    }

    void selected(Optional<SelectedVolume> before, Optional<SelectedVolume> after) {
        before.ifPresent(row -> count(row, -1));
        after.ifPresent(row -> count(row, 1));
    }

    private void changed(Optional<Indexed> before, Optional<Indexed> after) {
        if (before.equals(after)) {
            return;
        }
        before.filter(Indexed::failing).ifPresent(row -> countFailure(row, -1));
        after.filter(Indexed::failing).ifPresent(row -> countFailure(row, 1));
        if (!before.map(Indexed::volumes).equals(after.map(Indexed::volumes))
                || !before.map(Indexed::keep).equals(after.map(Indexed::keep))) {
            before.ifPresent(row -> remove(row));
            after.ifPresent(row -> add(row));
            Stream.concat(before.stream(), after.stream())
                    .flatMap(row -> row.volumes().stream())
                    .forEach(volume -> SelectorQueue.add(tables, volume));
        }
    }

    private void add(Indexed row) {
        ScheduleCounts.add(tables, row.counter(), 1);
        for (VolumeId volume : row.volumes()) {
            tables.put(Schema.VOLUME_SCHEDULES, new VolumeSchedule(volume, row.id()), row.id());
        }
    }

    private void remove(Indexed row) {
        ScheduleCounts.add(tables, row.counter(), -1);
        for (VolumeId volume : row.volumes()) {
            tables.remove(Schema.VOLUME_SCHEDULES, new VolumeSchedule(volume, row.id()));
        }
    }

    private void countFailure(Indexed row, int more) {
        SelectorRule.assignment(tables, row.id(), row.volumes())
                .ifPresent(assignment -> countFailure(assignment, more));
    }

    private void countFailure(Assignment assignment, int more) {
        assignment
                .selectors()
                .forEach(id -> ScheduleCounts.add(tables, ScheduleCounts.failing(id), more));
    }

    private void count(SelectedVolume row, int more) {
        for (Assignment assignment : row.assignments()) {
            ScheduleCounts.add(tables, ScheduleCounts.inState(assignment.state()), more);
            for (long selector : assignment.selectors()) {
                ScheduleCounts.add(
                        tables, ScheduleCounts.inState(selector, assignment.state()), more);
            }
            if (isFailing(assignment.schedule())) {
                countFailure(assignment, more);
            }
        }
    }

    private boolean isFailing(long schedule) {
        return VolumeSchedules.find(tables, schedule)
                .filter(row -> !row.failure().isEmpty())
                .isPresent();
    }
}
