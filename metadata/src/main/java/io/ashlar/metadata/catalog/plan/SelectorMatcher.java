package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.ScheduleCounts;
import io.ashlar.metadata.catalog.rules.SelectorQueue;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.catalog.rules.StoreRule;
import io.ashlar.metadata.catalog.rules.VolumeSchedules;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Assignment;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides which schedules the selectors give to volumes. One instance plans one event, and counts
 * the schedules that the event creates against the cluster's limits.
 */
final class SelectorMatcher {
    /** A schedule that a volume has now. */
    private record Existing(long id, ScheduleSettings settings, boolean derived) {}

    private final TablesView tables;
    private final List<SelectorRow> selectors;
    private long roomForJobs;
    private long roomForSnapshotSchedules;

    SelectorMatcher(TablesView tables) {
        this.tables = tables;
        this.selectors = tables.table(Schema.SELECTORS).rows();
        this.roomForJobs = ScheduleCounts.roomForJobs(tables);
        this.roomForSnapshotSchedules = ScheduleCounts.roomForSnapshotSchedules(tables);
    }

    Event.SelectorsApplied.Change plan(VolumeRow volume) {
        Map<String, List<SelectorRow>> matching =
                selectors.stream()
                        .filter(row -> row.matches(volume.labels()))
                        .collect(
                                Collectors.groupingBy(
                                        row -> row.settings().purpose(),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        Map<String, Existing> existing =
                matching.isEmpty() ? new HashMap<>() : existing(volume.id());
        existing.entrySet()
                .removeIf(entry ->
                        entry.getValue().derived() && !matching.containsKey(entry.getKey()));
        Map<String, Event.SelectorsApplied.Planned> planned = new HashMap<>();
        // Schedules that will keep fewer snapshots go first, because they make room for the others.
        matching.forEach((purpose, rows) -> {
            Existing before = existing.get(purpose);
            if (before != null && merged(rows).keep() < before.settings().keep()) {
                planned.put(purpose, plan(volume, rows, existing));
            }
        });
        List<Event.SelectorsApplied.Planned> all = new ArrayList<>();
        matching.forEach((purpose, rows) ->
                all.add(planned.computeIfAbsent(purpose, _ -> plan(volume, rows, existing))));
        return new Event.SelectorsApplied.Change(
                volume.id(), SelectorQueue.version(tables, volume.id()), all);
    }

    private static ScheduleSettings merged(List<SelectorRow> rows) {
        return rows.stream()
                .map(SelectorRow::settings)
                .reduce(ScheduleSettings::merge)
                .orElseThrow();
    }

    /** Returns a volume's schedules by their purpose. */
    private Map<String, Existing> existing(VolumeId volume) {
        Map<String, Existing> byPurpose = new HashMap<>();
        for (Schedule row : VolumeSchedules.all(tables, List.of(volume))) {
            byPurpose.put(
                    row.settings().purpose(),
                    new Existing(
                            row.id(),
                            VolumeSchedules.settings(tables, row),
                            SelectorRule.isDerived(tables, row)));
        }
        return byPurpose;
    }

    /** Plans the assignment of selectors with one purpose, and enters its schedule in the map. */
    private Event.SelectorsApplied.Planned plan(
            VolumeRow volume, List<SelectorRow> rows, Map<String, Existing> existing) {
        ScheduleSettings wanted = merged(rows);
        Optional<Existing> before = Optional.ofNullable(existing.get(wanted.purpose()));
        long id = before.filter(Existing::derived).map(Existing::id).orElse(0L);
        Assignment.State state;
        if (before.isPresent() && id == 0) {
            state = Assignment.State.OWN;
        } else {
            state =
                    conflict(volume, wanted, existing.values())
                            .orElseGet(() ->
                                    id != 0 ? Assignment.State.SCHEDULED : admit(volume, wanted));
        }
        Optional<ScheduleSettings> change = Optional.empty();
        if (state == Assignment.State.SCHEDULED) {
            existing.put(wanted.purpose(), new Existing(id, wanted, true));
            change =
                    Optional.of(wanted)
                            .filter(_ ->
                                    before.filter(row -> row.settings().equals(wanted)).isEmpty());
        }
        return new Event.SelectorsApplied.Planned(
                new Assignment(rows.stream().map(SelectorRow::id).toList(), state, id), change);
    }

    /** Returns why a volume cannot have a schedule with these settings, if it cannot. */
    private Optional<Assignment.State> conflict(
            VolumeRow volume, ScheduleSettings wanted, Collection<Existing> existing) {
        if (wanted.backup().isPresent()) {
            return volume.policy().key().isPresent()
                            && !StoreRule.encrypts(tables, wanted.backup().get())
                    ? Optional.of(Assignment.State.NEEDS_KEY)
                    : Optional.empty();
        }
        return wanted.keep()
                        > SchedulePlans.maxKeep(wanted, existing.stream().map(Existing::settings))
                ? Optional.of(Assignment.State.TOO_MANY_SNAPSHOTS)
                : Optional.empty();
    }

    /**
     * Decides whether a new schedule can start now. Its first run is at once, and must not save a
     * volume that a restore has yet to fill.
     */
    private Assignment.State admit(VolumeRow volume, ScheduleSettings wanted) {
        if (tables.rewrites().get(volume.id()).isPresent()) {
            return Assignment.State.REWRITING;
        }
        if (volume.labels().containsKey(Labels.RESTORING)) {
            return Assignment.State.RESTORING;
        }
        if (wanted.backup().isPresent()) {
            return roomForJobs-- > 0
                    ? Assignment.State.SCHEDULED
                    : Assignment.State.BACKUP_SCHEDULE_LIMIT;
        }
        return roomForSnapshotSchedules-- > 0
                ? Assignment.State.SCHEDULED
                : Assignment.State.SNAPSHOT_SCHEDULE_LIMIT;
    }
}
