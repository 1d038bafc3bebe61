package io.ashlar.ops.action.schedule;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.Assignment;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SelectedVolume;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.SelectorStatus;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.action.volume.VolumeLabels;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.DrillsReport;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.ScheduledBackupsReport;
import io.ashlar.ops.report.SelectorsReport;
import io.ashlar.ops.report.SnapshotSchedulesReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Sets, lists and removes the selectors of snapshot schedules, or those of backup schedules. */
public final class ScheduleSelectors {

    /** Labels may change all the time. After this many steps, the rest is left to the leader. */
    private static final int MAX_STEPS = 1000;

    private final MetadataClient metadata;
    private final MetadataClient cluster;
    private final boolean backups;

    private ScheduleSelectors(MetadataClient metadata, boolean backups) {
        this.metadata = metadata;
        this.cluster = metadata;
        this.backups = backups;
    }

    public static ScheduleSelectors ofSnapshots(MetadataClient metadata) {
        return new ScheduleSelectors(metadata, false);
    }

    public static ScheduleSelectors ofBackups(MetadataClient metadata) {
        return new ScheduleSelectors(metadata, true);
    }

    /** Creates or changes a selector, applies it, and reports the result. */
    public SelectorsReport set(Map<String, String> labels, ScheduleSettings settings) {
        Command command = new Command.SetSelector(labels, settings);
        Answers.submitWhenReady(metadata, command, Answer.Done.class);
        apply();
        return report(labels);
    }

    /** Applies all changes of selectors and labels now, instead of waiting for the leader. */
    private void apply() {
        for (int step = 0; step < MAX_STEPS && ask(false).applying(); step++) {
            cluster.submit(new Command.ApplySelectors(), Answer.Done.class);
        }
    }

    /** Lists the selectors, without their schedules. */
    public List<SelectorStatus> list() {
        return ask(false).selectors();
    }

    /** Lists the selectors of this kind. A group of an earlier version has none. */
    private Answer.Selectors ask(boolean assignments) {
        Answer.Selectors all =
                Rejections.ifSupported(() ->
                                cluster.ask(
                                        new Query.ListSelectors(assignments),
                                        Answer.Selectors.class))
                        .orElse(new Answer.Selectors(List.of(), List.of(), false));
        return new Answer.Selectors(
                all.selectors().stream()
                        .filter(status -> status.row().settings().backup().isPresent() == backups)
                        .toList(),
                all.volumes(),
                all.applying());
    }

    /**
     * Reports the schedules of the volumes with these labels, the selectors that match any of these
     * volumes, and those that have all these labels. Without labels, that is everything.
     */
    public SelectorsReport report(Map<String, String> labels) {
        Map<VolumeId, String> names = volumes(labels);
        Report schedules =
                backups ? new ScheduledBackups(metadata).list(names) : snapshotSchedules(names);
        Answer.Selectors all = ask(true);
        Set<Long> matched = new HashSet<>();
        Map<Long, List<Long>> derived = new HashMap<>();
        for (SelectedVolume row : all.volumes()) {
            for (Assignment assignment : row.assignments()) {
                if (names.containsKey(row.volume())) {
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
                        ? cluster.ask(new Query.ShowStatus(), Answer.Status.class).problems()
                        : List.of();
        return SelectorsReport.of(schedules, shown, derived, problems, all.applying());
    }

    private SnapshotSchedulesReport snapshotSchedules(Map<VolumeId, String> volumes) {
        List<ScheduleRow> rows =
                allSnapshotSchedules().stream()
                        .filter(row -> row.volumes().stream().anyMatch(volumes::containsKey))
                        .toList();
        return SnapshotSchedulesReport.of(
                metadata,
                cluster.names(
                        rows.stream().flatMap(row -> row.volumes().stream()).toList(), volumes),
                rows);
    }

    private Map<VolumeId, String> volumes(Map<String, String> labels) {
        return new VolumeLabels(metadata).having(labels).all(false).names();
    }

    /**
     * Removes the selectors that have exactly these labels and whose settings are wanted.
     *
     * @param snapshots whether to delete the snapshots of the schedules that end as a result
     */
    public DoneReport remove(
            Map<String, String> labels, Predicate<ScheduleSettings> wanted, boolean snapshots) {
        apply();
        Answer.Selectors before = ask(snapshots);
        List<Long> found =
                before.selectors().stream()
                        .map(SelectorStatus::row)
                        .filter(row -> row.labels().equals(labels) && wanted.test(row.settings()))
                        .map(SelectorRow::id)
                        .toList();
        if (found.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "no %2$s selector has exactly the labels %1$s: see 'ashlar %2$s schedules'"
                            .formatted(Labels.text(labels), backups ? "backup" : "snapshot"));
        }
        List<SelectedVolume> volumes = before.volumes();
        if (snapshots) {
            // Deleting first keeps the command repeatable after an interruption or a refusal.
            deleteSnapshots(volumes, found, Set.of());
        }
        found.forEach(id -> cluster.submit(new Command.RemoveSelector(id), Answer.Done.class));
        apply();
        if (snapshots) {
            // A schedule may have run in between, or have become its volume's own.
            deleteSnapshots(
                    volumes,
                    found,
                    allSnapshotSchedules().stream()
                            .map(ScheduleRow::id)
                            .collect(Collectors.toSet()));
        }
        return new DoneReport("unscheduled", Labels.text(labels));
    }

    private List<ScheduleRow> allSnapshotSchedules() {
        return cluster.ask(new Query.ListSchedules(), Answer.Schedules.class).schedules();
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
                    deleteSnapshots(row.volume(), assignment.schedule(), failures);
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

    private void deleteSnapshots(VolumeId volume, long schedule, List<String> failures) {
        Answer answer = metadata.ask(new Query.ReadVolume(volume));
        if (isNotFound(answer)) {
            return;
        }
        VolumeView view = Answers.volume(answer);
        for (SnapshotRow row : view.namedSnapshots()) {
            if (row.schedule() == schedule) {
                Answer result =
                        metadata.submit(
                                new Command.DeleteSnapshot(view.volume().name(), row.name()));
                if (result instanceof Answer.Rejected rejected && !isNotFound(result)) {
                    failures.add(rejected.message());
                }
            }
        }
    }

    private static boolean isNotFound(Answer answer) {
        return answer instanceof Answer.Rejected rejected && rejected.code() == ErrorCode.NOT_FOUND;
    }

    /**
     * Runs the backup schedules of the volumes with these labels, whether derived or not. If one of
     * the volumes has none, the others still run, and the call then fails.
     *
     * @param store limits the schedules to one store
     */
    public DrillsReport<ScheduledBackupsReport> run(
            Map<String, String> labels, Optional<String> store, Wait wait) {
        return onSchedules(labels, store, jobs -> new ScheduledBackups(metadata).run(jobs, wait));
    }

    /** Like {@link #run}, but requests restore drills. */
    public DrillsReport<ScheduledBackupsReport> drill(
            Map<String, String> labels, Optional<String> store, Wait wait) {
        return onSchedules(labels, store, jobs -> new ScheduledBackups(metadata).drill(jobs, wait));
    }

    private DrillsReport<ScheduledBackupsReport> onSchedules(
            Map<String, String> labels,
            Optional<String> store,
            Function<List<JobRow>, DrillsReport<ScheduledBackupsReport>> work) {
        apply();
        Map<VolumeId, String> names = volumes(labels);
        if (names.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND, "no volume has the labels " + Labels.text(labels));
        }
        List<JobRow> jobs =
                cluster.ask(new Query.ListJobs(List.of()), Answer.Jobs.class).jobs().stream()
                        .filter(job -> store.stream().allMatch(job.task().store()::equals))
                        .filter(job -> job.volumes().stream().anyMatch(names::containsKey))
                        .toList();
        Map<VolumeId, String> without = new HashMap<>(names);
        jobs.forEach(job -> job.volumes().forEach(without::remove));
        DrillsReport<ScheduledBackupsReport> report = work.apply(jobs);
        if (!without.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "no backup schedule%s has volume '%s'%s: see 'ashlar backup schedules'"
                            .formatted(
                                    store.map(location -> " for " + location).orElse(""),
                                    Collections.min(without.values()),
                                    without.size() > 1
                                            ? " or "
                                                    + (without.size() - 1)
                                                    + " more with these labels"
                                            : ""));
        }
        return report;
    }
}
