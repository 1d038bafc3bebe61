package io.ashlar.ops.backup.api;

import static io.ashlar.ops.api.route.Access.CHANGE_VOLUMES;
import static io.ashlar.ops.api.route.Access.READ;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.ScheduleSettings.Kind;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.job.Job;
import io.ashlar.ops.api.job.JobResult;
import io.ashlar.ops.api.job.JobRunner;
import io.ashlar.ops.api.job.OfferedStores;
import io.ashlar.ops.api.job.PathRedaction;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Located;
import io.ashlar.ops.api.route.Page;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.backup.DrillReport;
import io.ashlar.ops.backup.RunState;
import io.ashlar.ops.backup.ScheduleChange;
import io.ashlar.ops.backup.ScheduleChange.Retention;
import io.ashlar.ops.backup.ScheduleRuns;
import io.ashlar.ops.backup.ScheduleSummary;
import io.ashlar.ops.backup.ScheduledBackupsReport;
import io.ashlar.ops.backup.Schedules;
import io.ashlar.ops.backup.SchedulesReport;
import io.ashlar.ops.backup.Selection;
import io.ashlar.ops.backup.StoreVerifications;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.report.TextForm;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes for snapshot schedules and backup schedules. A token with a prefix sees a schedule
 * only if all its volumes are under that prefix.
 */
public final class ScheduleRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduleRoutes.class);

    private static final String SNAPSHOTS = "/v1/snapshot-schedules";
    private static final String BACKUPS = "/v1/backup-schedules";

    private static final String NEXT = "The next due time.";
    private static final String FAILURE = "The error of the last run, if it had one.";

    record NewSnapshotSchedule(
            @JsonPropertyDescription("They are captured at one instant.") List<String> volumes,
            @JsonUnwrapped ScheduleChange change,
            @JsonPropertyDescription("The number of snapshots to keep for each volume.")
                    int keep) {}

    record SnapshotSchedule(
            long id,
            List<String> volumes,
            @JsonUnwrapped ScheduleSummary settings,
            int keep,
            @JsonPropertyDescription(NEXT) @TextForm(time = true) String next,
            @JsonPropertyDescription(FAILURE) Optional<String> failure)
            implements Located {
        @Override
        public String location() {
            return SNAPSHOTS + "/" + id;
        }
    }

    record NewBackupSchedule(
            @JsonPropertyDescription("They are captured at one instant.") List<String> volumes,
            @JsonPropertyDescription("The name of a backup store.") String store,
            @JsonUnwrapped ScheduleChange change,
            Optional<Retention> keep,
            @JsonPropertyDescription("The interval between restore drills, such as `7d`.")
                    Optional<String> drillPeriod) {}

    record BackupSchedule(
            long id,
            List<String> volumes,
            @JsonPropertyDescription("Absent if this API instance does not know the store.")
                    Optional<String> store,
            @JsonUnwrapped ScheduleSummary settings,
            Retention keep,
            @JsonPropertyDescription("`idle`, `waiting`, `running` or `retrying`.") String state,
            @JsonPropertyDescription("The time of the last good backup.") @TextForm(time = true)
                    Optional<String> lastGood,
            @JsonPropertyDescription(
                            "Its volumes that have backups in its store that are known to be damaged.")
                    List<String> damaged,
            @JsonPropertyDescription("Whether no run has succeeded for two periods.")
                    boolean overdue,
            @JsonPropertyDescription(NEXT) @TextForm(time = true) String next,
            @JsonPropertyDescription(FAILURE) Optional<String> failure,
            @JsonPropertyDescription("Absent if no restore drill was scheduled or requested.")
                    Optional<Drill> drill)
            implements Located {
        @Override
        public String location() {
            return BACKUPS + "/" + id;
        }
    }

    /** The restore drills of a backup schedule. */
    record Drill(
            @JsonPropertyDescription("The interval; absent if drills run only on request.")
                    Optional<String> period,
            @JsonPropertyDescription("`idle`, `waiting`, `running` or `failed`.") String state,
            @JsonPropertyDescription("The time when the last successful drill began.")
                    @TextForm(time = true)
                    Optional<String> lastGood,
            @JsonPropertyDescription("Whether no drill has succeeded for two periods.")
                    boolean overdue,
            @JsonPropertyDescription("The error of the last drill, if it failed.")
                    Optional<String> failure) {}

    private final ApiSettings settings;
    private final JobRunner jobs;
    private final PathRedaction redaction;

    public ScheduleRoutes(ApiSettings settings, JobRunner jobs) {
        this.settings = settings;
        this.jobs = jobs;
        this.redaction = new PathRedaction(settings);
    }

    public List<Route> routes() {
        return List.of(
                Route.of(
                                "GET " + SNAPSHOTS,
                                "listSnapshotSchedules",
                                READ,
                                "Lists snapshot schedules.")
                        .lists(SnapshotSchedule.class, ScheduleRoutes::listSnapshotSchedules),
                Route.of(
                                "GET " + SNAPSHOTS + "/{schedule}",
                                "getSnapshotSchedule",
                                READ,
                                "Shows a snapshot schedule.")
                        .answers(200, SnapshotSchedule.class, ScheduleRoutes::showSnapshotSchedule),
                Route.of(
                                "POST " + SNAPSHOTS,
                                "scheduleSnapshots",
                                CHANGE_VOLUMES,
                                "Schedules snapshots. If a schedule has the same volumes and period, it changes the given fields.")
                        .answers(
                                201,
                                NewSnapshotSchedule.class,
                                SnapshotSchedule.class,
                                ScheduleRoutes::scheduleSnapshots),
                Route.of(
                                "DELETE " + SNAPSHOTS + "/{schedule}",
                                "unscheduleSnapshots",
                                CHANGE_VOLUMES,
                                "Removes a snapshot schedule. Its snapshots stay.")
                        .performs(call -> snapshots(call).remove(call.number("schedule"), false)),
                Route.of("GET " + BACKUPS, "listBackupSchedules", READ, "Lists backup schedules.")
                        .lists(BackupSchedule.class, this::listBackupSchedules),
                Route.of(
                                "GET " + BACKUPS + "/{schedule}",
                                "getBackupSchedule",
                                READ,
                                "Shows a backup schedule.")
                        .answers(200, BackupSchedule.class, this::showBackupSchedule),
                Route.of(
                                "POST " + BACKUPS,
                                "scheduleBackups",
                                CHANGE_VOLUMES,
                                "Schedules backups, which the cluster's runners make. If a schedule has the same volumes and store, it changes the given fields: a `keep` count of 0 removes its rule, and the `drillPeriod` `off` ends the drills.")
                        .answers(
                                201,
                                NewBackupSchedule.class,
                                BackupSchedule.class,
                                this::scheduleBackups),
                Route.of(
                                "DELETE " + BACKUPS + "/{schedule}",
                                "unscheduleBackups",
                                CHANGE_VOLUMES,
                                "Removes a backup schedule. Its backups stay.")
                        .performs(this::unscheduleBackups),
                Route.of(
                                "POST " + BACKUPS + "/{schedule}/run",
                                "runBackupSchedule",
                                CHANGE_VOLUMES,
                                "Runs a backup schedule now.")
                        .answers(202, Job.class, call -> start(call, ScheduleRuns::backUp)),
                Route.of(
                                "POST " + BACKUPS + "/{schedule}/drill",
                                "drillBackupSchedule",
                                CHANGE_VOLUMES,
                                "Restores the schedule's newest backups to temporary volumes now, and checks their data.")
                        .answers(202, Job.class, call -> start(call, ScheduleRuns::drill)));
    }

    /** Returns the names of a schedule's volumes, or empty if the token may not see them all. */
    private static Optional<Map<VolumeId, String>> visible(Call call, List<VolumeId> volumes) {
        return Optional.of(call.cluster().names(volumes))
                .filter(names -> !names.isEmpty() && names.values().stream().allMatch(call::sees));
    }

    private static Page<SnapshotSchedule> listSnapshotSchedules(Call call) {
        return call.paging()
                .of(
                        snapshots(call).all(),
                        row -> Paging.key(row.id()),
                        row -> snapshotSchedule(call, row));
    }

    private static SnapshotSchedule showSnapshotSchedule(Call call) {
        long id = call.number("schedule");
        return snapshots(call).all().stream()
                .filter(row -> row.id() == id)
                .findFirst()
                .flatMap(row -> snapshotSchedule(call, row))
                .orElseThrow(() -> call.notFound("schedule"));
    }

    private static Schedules snapshots(Call call) {
        return new Schedules(call.cluster(), Kind.SNAPSHOT);
    }

    private static Schedules backups(Call call) {
        return new Schedules(call.cluster(), Kind.BACKUP);
    }

    private static Optional<SnapshotSchedule> snapshotSchedule(Call call, Schedule schedule) {
        return visible(call, schedule.volumes())
                .map(names ->
                        SchedulesReport.of(call.cluster(), names, List.of(schedule))
                                .schedules()
                                .getFirst())
                .map(row ->
                        new SnapshotSchedule(
                                row.id(),
                                row.volumes(),
                                row.settings(),
                                row.keep(),
                                row.next(),
                                nonEmpty(row.failure())));
    }

    private static SnapshotSchedule scheduleSnapshots(Call call, NewSnapshotSchedule wanted) {
        Schedule row =
                set(
                        call,
                        snapshots(call),
                        wanted.volumes,
                        current -> wanted.change.ofSnapshots(current, wanted.keep));
        return snapshotSchedule(call, row).orElseThrow(ScheduleRoutes::removed);
    }

    private static Schedule set(
            Call call,
            Schedules schedules,
            List<String> names,
            Function<List<ScheduleSettings>, ScheduleSettings> change) {
        List<String> volumes = names.stream().map(call::volume).toList();
        return schedules.set(
                volumes,
                change.apply(schedules.current(Selection.named(volumes))),
                call.token().role() == Role.ADMIN,
                LOG::warn);
    }

    private static StorageException removed() {
        return new StorageException(ErrorCode.CONFLICT, "the schedule was removed meanwhile");
    }

    private static Answer.Jobs backupJobs(Call call) {
        return call.cluster().ask(new Query.ListJobs(List.of()), Answer.Jobs.class);
    }

    private Page<BackupSchedule> listBackupSchedules(Call call) {
        Answer.Jobs all = backupJobs(call);
        OfferedStores stores = settings.offered(call);
        return call.paging()
                .of(
                        all.jobs(),
                        row -> Paging.key(row.id()),
                        row -> backupSchedule(call, stores, all, row));
    }

    private BackupSchedule showBackupSchedule(Call call) {
        long id = call.number("schedule");
        Answer.Jobs all = backupJobs(call);
        return all.jobs().stream()
                .filter(row -> row.id() == id)
                .findFirst()
                .flatMap(row -> backupSchedule(call, settings.offered(call), all, row))
                .orElseThrow(() -> call.notFound("schedule"));
    }

    private Optional<BackupSchedule> backupSchedule(
            Call call, OfferedStores stores, Answer.Jobs all, JobRow row) {

        return visible(call, row.volumes())
                .map(names ->
                        first(
                                stores,
                                ScheduledBackupsReport.of(
                                        call.cluster(), names, all, List.of(row))));
    }

    private BackupSchedule scheduleBackups(Call call, NewBackupSchedule wanted) {
        OfferedStores stores = settings.offered(call);
        Function<List<ScheduleSettings>, ScheduleSettings> change =
                current ->
                        wanted.change.ofBackups(
                                current,
                                stores.named(wanted.store).task(BackupTask.Keep.ALL),
                                wanted.keep,
                                wanted.drillPeriod);
        long id = set(call, backups(call), wanted.volumes, change).id();
        return first(stores, backups(call).reportBackups(row -> row.id() == id, Map.of()));
    }

    private BackupSchedule first(OfferedStores stores, ScheduledBackupsReport report) {
        ScheduledBackupsReport.Entry row =
                report.schedules().stream().findFirst().orElseThrow(ScheduleRoutes::removed);
        Optional<String> store = stores.nameAt(row.store());

        UnaryOperator<String> shown =
                text ->
                        store.isPresent()
                                ? redaction.naming(row.store(), store.get()).apply(text)
                                : "see 'ashlar backup schedules'";
        return new BackupSchedule(
                row.id(),
                row.volumes(),
                store,
                row.settings(),
                Retention.of(row.keep()),
                row.runs().state(),
                row.runs().lastGood(),
                row.volumes().stream()
                        .filter(volume ->
                                StoreVerifications.at(stores.known(), row.store())
                                        .damageOf(volume)
                                        .isPresent())
                        .toList(),
                row.runs().overdue(),
                row.next(),
                nonEmpty(row.runs().failure()).map(shown),
                report.drills().stream().findFirst().map(drill -> drill(drill, shown)));
    }

    private static Drill drill(DrillReport drill, UnaryOperator<String> shown) {
        RunState runs = drill.runs();
        return new Drill(
                drill.period(),
                runs.state(),
                runs.lastGood(),
                runs.overdue(),
                nonEmpty(runs.failure()).map(shown));
    }

    private void unscheduleBackups(Call call) {
        long id = call.number("schedule");
        if (call.token().role() != Role.ADMIN) {
            // The metadata group answers for a schedule that is gone or belongs to another tenant.
            checkStore(call, settings, id);
        }
        backups(call).remove(id, false);
    }

    /** Refuses a schedule that the token sees, if this instance does not offer its store. */
    public static void checkStore(Call call, ApiSettings settings, long id) {
        backupJob(call, id)
                .filter(row -> visible(call, row.volumes()).isPresent())
                .ifPresent(row -> requireOfferedStore(call, settings, row));
    }

    private static Optional<JobRow> backupJob(Call call, long id) {
        return backupJobs(call).jobs().stream().filter(row -> row.id() == id).findFirst();
    }

    private static void requireOfferedStore(Call call, ApiSettings settings, JobRow schedule) {
        if (settings.offered(call).nameAt(schedule.task().store()).isEmpty()) {
            throw new StorageException(
                    ErrorCode.DENIED,
                    "backup schedule %d uses a store that this API instance does not offer"
                            .formatted(schedule.id()));
        }
    }

    /** Starts a job that works on the backup schedule in the path. */
    private Job start(Call call, BiConsumer<ScheduleRuns, List<JobRow>> work) {
        long id = call.number("schedule");
        Optional<JobRow> found = backupJob(call, id);
        Map<VolumeId, String> names =
                found.flatMap(row -> visible(call, row.volumes()))
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.NOT_FOUND, "there is no backup schedule " + id));
        requireOfferedStore(call, settings, found.orElseThrow());
        String store =
                settings.offered(call).nameAt(found.orElseThrow().task().store()).orElseThrow();
        return jobs.start(
                call,
                Collections.min(names.values()),
                Map.of("store", store),
                job -> {
                    work.accept(
                            new ScheduleRuns(job.cluster(), Wait.unlimited()),
                            List.of(found.orElseThrow()));
                    return JobResult.NONE;
                });
    }

    private static Optional<String> nonEmpty(String text) {
        return Optional.of(text).filter(_ -> !text.isEmpty());
    }
}
