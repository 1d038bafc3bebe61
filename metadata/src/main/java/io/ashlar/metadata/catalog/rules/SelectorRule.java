package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.Assignment;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SelectedVolume;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lookups of selectors, and of the schedules that were derived from them. */
public final class SelectorRule {

    private SelectorRule() {}

    /** Finds the selector that a new one with these labels and settings would replace. */
    public static Optional<SelectorRow> find(
            TablesView tables, Map<String, String> labels, ScheduleSettings settings) {
        return tables.table(Schema.SELECTORS).rows().stream()
                .filter(row -> row.isReplacedBy(labels, settings))
                .findFirst();
    }

    public static List<Assignment> assignments(TablesView tables, VolumeId volume) {
        return tables.table(Schema.SELECTED)
                .get(volume)
                .map(SelectedVolume::assignments)
                .orElse(List.of());
    }

    /** Returns the assignment from which a schedule of these volumes was derived, if any. */
    public static Optional<Assignment> assignment(
            TablesView tables, long schedule, List<VolumeId> volumes) {
        return volumes.size() != 1
                ? Optional.empty()
                : assignments(tables, volumes.getFirst()).stream()
                        .filter(row -> row.schedule() == schedule)
                        .findFirst();
    }

    public static boolean isDerived(TablesView tables, Schedule schedule) {
        return assignment(tables, schedule.id(), schedule.volumes()).isPresent();
    }

    /** Returns the oldest selector of an assignment, unless all were removed a moment ago. */
    public static Optional<SelectorRow> owner(TablesView tables, Assignment assignment) {
        return assignment.selectors().stream()
                .flatMap(id -> tables.table(Schema.SELECTORS).get(id).stream())
                .findFirst();
    }

    /** Returns the oldest selector from which a schedule was derived, if any. */
    public static Optional<SelectorRow> owner(
            TablesView tables, long schedule, List<VolumeId> volumes) {
        return assignment(tables, schedule, volumes).flatMap(row -> owner(tables, row));
    }

    /**
     * Whether a schedule is derived from selectors that all have a schedule with an error. Such a
     * schedule records no cluster event, because the cause is probably shared.
     */
    public static boolean isFailureKnown(TablesView tables, long schedule, List<VolumeId> volumes) {
        return assignment(tables, schedule, volumes)
                .filter(row ->
                        row.selectors().stream()
                                .allMatch(id ->
                                        ScheduleCounts.get(tables, ScheduleCounts.failing(id)) > 0))
                .isPresent();
    }
}
