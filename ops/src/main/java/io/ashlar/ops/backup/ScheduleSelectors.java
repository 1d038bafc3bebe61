package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Assignment;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SelectedVolume;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.SelectorStatus;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.report.Report;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Sets, lists and removes the selectors of snapshot schedules, or those of backup schedules. */
public record ScheduleSelectors(MetadataClient metadata, ScheduleSettings.Kind kind) {

    /** Labels may change all the time. After this many steps, the rest is left to the leader. */
    private static final int MAX_STEPS = 1000;

    /** Creates or changes a selector. The leader then applies it. */
    public void set(Map<String, String> labels, ScheduleSettings settings) {
        Schedules.checkLeaderKnows(metadata, settings.level());
        Answers.submitWhenReady(
                metadata, new Command.SetSelector(labels, settings), Answer.Done.class);
    }

    /** Applies all changes of selectors and labels now, instead of waiting for the leader. */
    void apply() {
        for (int step = 0; step < MAX_STEPS && ask(false).applying(); step++) {
            metadata.submit(new Command.ApplySelectors(), Answer.Done.class);
        }
    }

    /** Lists the selectors, without their schedules. */
    public List<SelectorStatus> list() {
        return ask(false).selectors();
    }

    /** Returns the selectors that have exactly the selection's labels. */
    List<SelectorRow> matching(Selection selection) {
        return list().stream()
                .map(SelectorStatus::row)
                .filter(row ->
                        row.labels().equals(selection.labels())
                                && selection.includes(row.settings()))
                .toList();
    }

    /** Lists the selectors of this kind. */
    private Answer.Selectors ask(boolean assignments) {
        Answer.Selectors all =
                metadata.ask(new Query.ListSelectors(assignments), Answer.Selectors.class);
        return new Answer.Selectors(
                all.selectors().stream()
                        .filter(status -> status.row().settings().kind() == kind)
                        .toList(),
                all.volumes(),
                all.applying());
    }

    /**
     * Adds the selectors that match one of these volumes, or have all these labels, to a report.
     */
    SelectorsReport report(Report schedules, Map<String, String> labels, Set<VolumeId> volumes) {
        Answer.Selectors all = ask(true);
        Set<Long> matched = new HashSet<>();
        Map<Long, List<Long>> derived = new HashMap<>();
        for (SelectedVolume row : all.volumes()) {
            for (Assignment assignment : row.assignments()) {
                if (volumes.contains(row.volume())) {
                    matched.addAll(assignment.selectors());
                }
                if (assignment.schedule() != 0) {
                    assignment
                            .selectors()
                            .forEach(id ->
                                    derived.computeIfAbsent(id, _ -> new ArrayList<>())
                                            .add(assignment.schedule()));
                }
            }
        }
        List<SelectorStatus> shown =
                all.selectors().stream()
                        .filter(status ->
                                matched.contains(status.row().id())
                                        || status.row()
                                                .labels()
                                                .entrySet()
                                                .containsAll(labels.entrySet()))
                        .toList();
        List<Problem> problems =
                shown.stream().anyMatch(status -> status.blocked() > 0)
                        ? metadata.ask(new Query.ShowStatus(), Answer.Status.class).problems()
                        : List.of();
        return SelectorsReport.of(schedules, shown, derived, problems, all.applying());
    }

    /**
     * Removes the selectors that have exactly the selection's labels.
     *
     * @param snapshots whether to delete the snapshots of the schedules that end as a result
     */
    void remove(Selection selection, boolean snapshots) {
        apply();
        List<Long> found = matching(selection).stream().map(SelectorRow::id).toList();
        if (found.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "no %2$s selector has exactly the labels %1$s: see 'ashlar %2$s schedules'"
                            .formatted(selection.text(), kind.word()));
        }
        List<SelectedVolume> volumes = ask(snapshots).volumes();
        if (snapshots) {
            // Deleting first keeps the command repeatable after an interruption or a refusal.
            deleteSnapshots(volumes, found, Set.of());
        }
        found.forEach(id -> metadata.submit(new Command.RemoveSelector(id), Answer.Done.class));
        apply();
        if (snapshots) {
            // A schedule may have run in between, or have become its volume's own.
            deleteSnapshots(
                    volumes,
                    found,
                    metadata
                            .ask(new Query.ListSchedules(), Answer.Schedules.class)
                            .schedules()
                            .stream()
                            .map(ScheduleRow::id)
                            .collect(Collectors.toSet()));
        }
    }

    /**
     * Deletes the snapshots of the schedules that only these selectors give, except those spared.
     */
    private void deleteSnapshots(
            List<SelectedVolume> volumes, List<Long> selectors, Set<Long> spared) {
        List<String> failures = new ArrayList<>();
        for (SelectedVolume row : volumes) {
            for (Assignment assignment : row.assignments()) {
                if (assignment.schedule() != 0
                        && !spared.contains(assignment.schedule())
                        && selectors.containsAll(assignment.selectors())) {
                    metadata.findView(new Query.ReadVolume(row.volume()))
                            .ifPresent(
                                    view -> deleteSnapshots(view, assignment.schedule(), failures));
                }
            }
        }
        if (!failures.isEmpty()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "%s of the selector's snapshots cannot be deleted: %s"
                            .formatted(failures.size(), failures.getFirst()));
        }
    }

    private void deleteSnapshots(VolumeView view, long schedule, List<String> failures) {
        for (SnapshotRow row : view.namedSnapshots()) {
            Command command = new Command.DeleteSnapshot(view.volume().name(), row.name());
            if (row.schedule() == schedule
                    && metadata.submit(command) instanceof Answer.Rejected(var code, var message)
                    && code != ErrorCode.NOT_FOUND) {
                failures.add(message);
            }
        }
    }
}
