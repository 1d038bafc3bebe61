package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.ScheduleSettings.Kind;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.volume.VolumeLabels;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Sets, lists and removes the schedules of one kind, for named volumes or through selectors. */
public final class Schedules {
    private final MetadataClient metadata;

    private final Kind kind;
    private final ScheduleSelectors selectors;

    public Schedules(MetadataClient metadata, Kind kind) {
        this.metadata = metadata;

        this.kind = kind;
        this.selectors = new ScheduleSelectors(metadata, kind);
    }

    /**
     * Returns the settings of the schedules or selectors that a change for this selection may
     * concern.
     */
    public List<ScheduleSettings> current(Selection selection) {
        if (selection.isByLabels()) {
            return selectors.matching(selection).stream().map(SelectorRow::settings).toList();
        }
        return selection.volumes().stream()
                .limit(1)
                .flatMap(name -> metadata.findView(new Query.ShowVolume(name)).stream())
                .flatMap(view -> metadata.schedulesOf(view.volume().id()).stream())
                .map(AppliedSchedule::settings)
                .toList();
    }

    /** Creates or changes a schedule or selector for an operator, and reports the result. */
    public Report set(Selection selection, ScheduleSettings settings, Consumer<String> warnings) {
        if (selection.isByLabels()) {
            selectors.set(selection.labels(), settings);
            selectors.apply();
            return report(selection.labels());
        }
        return switch (set(selection.volumes(), settings, true, warnings)) {
            case ScheduleRow row ->
                    SchedulesReport.of(metadata, metadata.names(row.volumes()), List.of(row));
            case JobRow job -> reportBackups(row -> row.id() == job.id(), Map.of());
        };
    }

    /**
     * Creates or changes a schedule.
     *
     * @param protect whether only an administrator may change a backup schedule from now on. If a
     *     metadata peer may run an earlier version, that is not recorded, with a warning
     */
    public Schedule set(
            List<String> volumes,
            ScheduleSettings settings,
            boolean protect,
            Consumer<String> warnings) {
        checkLeaderKnows(metadata, settings.level());
        Command command = new Command.SetSchedule(volumes, settings, System.currentTimeMillis());
        if (kind == Kind.SNAPSHOT) {
            return Answers.submitWhenReady(metadata, command, Answer.Schedules.class)
                    .schedules()
                    .getFirst();
        }
        JobRow job =
                Answers.submitWhenReady(metadata, command, Answer.Jobs.class).jobs().getFirst();
        if (protect
                && Rejections.ifSupported(() ->
                                metadata.submit(
                                        new Command.ProtectJob(job.id()), Answer.Done.class))
                        .isEmpty()) {
            warnings.accept(
                    "API tenants can still remove backup schedule "
                            + job.id()
                            + ": set it again when all metadata peers are up and run this version");
        }
        return job;
    }

    /** A leader that is older than a setting would accept the command, and drop the setting. */
    static void checkLeaderKnows(MetadataClient metadata, int level) {
        if (level > ClusterVersion.MINIMUM.level()
                && metadata.ask(new Query.ShowVersions(), Answer.Versions.class).level() < level) {
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "these settings need cluster version %s: upgrade all metadata peers and servers, then run 'ashlar cluster finalize'"
                            .formatted(ClusterVersion.ofLevel(level)));
        }
    }

    /** Lists all schedules, oldest first. */
    public List<Schedule> all() {
        return List.copyOf(
                switch (kind) {
                    case SNAPSHOT ->
                            metadata.ask(new Query.ListSchedules(), Answer.Schedules.class)
                                    .schedules();
                    case BACKUP -> jobs().jobs();
                });
    }

    private Answer.Jobs jobs() {
        return metadata.ask(new Query.ListJobs(List.of()), Answer.Jobs.class);
    }

    /** Whether a schedule for this store has a key. */
    public boolean encryptsTo(String store) {
        return jobs().jobs().stream()
                .map(JobRow::task)
                .anyMatch(task -> task.store().equals(store) && !task.keyFile().isEmpty());
    }

    /**
     * Finds the schedules that include all the named volumes.
     *
     * @param exactly whether to omit those that also have other volumes
     * @throws StorageException {@code NOT_FOUND} if there is none
     */
    List<Schedule> find(Selection selection, boolean exactly) {
        List<VolumeId> ids =
                selection.volumes().stream()
                        .map(name -> metadata.volume(name).volume().id())
                        .toList();
        List<Schedule> found =
                all().stream()
                        .filter(row ->
                                selection.includes(row.settings())
                                        && row.volumes().containsAll(ids))
                        .filter(row -> !exactly || ids.containsAll(row.volumes()))
                        .toList();
        if (found.isEmpty()) {
            throw switch (kind) {
                case BACKUP ->
                        selection.noBackupSchedule((exactly ? "exactly " : "") + selection.text());
                case SNAPSHOT ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "no schedule%s covers exactly the volumes %s: see 'ashlar snapshot schedules'"
                                        .formatted(
                                                selection
                                                        .only()
                                                        .map(period -> " every " + period)
                                                        .orElse(""),
                                                selection.text()));
            };
        }
        return found;
    }

    /**
     * Removes the schedules of exactly these volumes, or the selectors with exactly these labels.
     *
     * @param snapshots whether to delete the snapshots of the snapshot schedules that end
     */
    public DoneReport remove(Selection selection, boolean snapshots) {
        if (selection.isByLabels()) {
            selectors.remove(selection, snapshots);
        } else {
            find(selection, true).forEach(row -> remove(row.id(), snapshots));
        }
        return new DoneReport("unscheduled", selection.text());
    }

    /** Removes the schedule with this id. */
    public void remove(long id, boolean snapshots) {
        metadata.submit(
                kind == Kind.BACKUP
                        ? new Command.RemoveJob(id)
                        : new Command.RemoveSchedule(id, snapshots),
                Answer.Done.class);
    }

    /**
     * Reports the schedules of the volumes with these labels, the selectors that match any of these
     * volumes, and those that have all these labels. Without labels, that is everything.
     */
    public SelectorsReport report(Map<String, String> labels) {
        Map<VolumeId, String> names = volumes(labels);
        Predicate<Schedule> shown = row -> row.volumes().stream().anyMatch(names::containsKey);
        return selectors.report(
                kind == Kind.BACKUP ? reportBackups(shown, names) : reportSnapshots(shown, names),
                labels,
                names.keySet());
    }

    Map<VolumeId, String> volumes(Map<String, String> labels) {
        return new VolumeLabels(metadata).having(labels).all(false).names();
    }

    private SchedulesReport reportSnapshots(
            Predicate<Schedule> shown, Map<VolumeId, String> known) {
        List<Schedule> rows = all().stream().filter(shown).toList();
        return SchedulesReport.of(metadata, names(rows, known), rows);
    }

    /** Reports the current state of backup schedules, given the names of some of their volumes. */
    public ScheduledBackupsReport reportBackups(
            Predicate<Schedule> shown, Map<VolumeId, String> known) {
        Answer.Jobs all = jobs();
        List<JobRow> rows = all.jobs().stream().filter(shown).toList();
        return ScheduledBackupsReport.of(metadata, names(rows, known), all, rows);
    }

    private Map<VolumeId, String> names(
            List<? extends Schedule> rows, Map<VolumeId, String> known) {
        return metadata.names(rows.stream().flatMap(row -> row.volumes().stream()).toList(), known);
    }
}
