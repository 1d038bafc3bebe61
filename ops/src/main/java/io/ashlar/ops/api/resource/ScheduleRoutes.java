package io.ashlar.ops.api.resource;

import static io.ashlar.ops.api.route.Access.CHANGE_VOLUMES;
import static io.ashlar.ops.api.route.Access.READ;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.ops.action.Arguments;
import io.ashlar.ops.action.schedule.DrillRequests;
import io.ashlar.ops.action.schedule.ScheduleChange;
import io.ashlar.ops.action.schedule.ScheduledBackups;
import io.ashlar.ops.action.schedule.SnapshotSchedules;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Located;
import io.ashlar.ops.api.route.Page;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.report.DrillsReport;
import io.ashlar.ops.report.ScheduledBackupsReport;
import io.ashlar.ops.report.SchedulesReport;
import io.ashlar.ops.report.SnapshotSchedulesReport;
import io.ashlar.ops.report.TextForm;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes for snapshot schedules and backup schedules. A token with a prefix sees a schedule
 * only if all its volumes are under that prefix.
 */
final class ScheduleRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduleRoutes.class);

    private static final String SNAPSHOTS = "/v1/snapshot-schedules";
    private static final String BACKUPS = "/v1/backup-schedules";
    static final String PERIOD = "The interval, such as `15min`, `1h`, `1d` or `1w`.";
    static final String AT =
            "The time of day in `timeZone` from which periods are counted, as `HH:MM`.";
    static final String TIME_ZONE =
            "A time zone such as `Europe/Berlin`, for a period of at least `3h`. UTC if absent.";
    static final String WEEKDAY =
            "A weekday such as `sunday`, for a period of whole weeks. Monday if absent.";
    private static final String NEXT = "The next due time.";
    private static final String FAILURE = "The error of the last run, if it had one.";

    record NewSnapshotSchedule(
            @JsonPropertyDescription("They are captured at one instant.") List<String> volumes,
            @JsonPropertyDescription(PERIOD) String period,
            @JsonPropertyDescription(AT) Optional<String> at,
            @JsonPropertyDescription(TIME_ZONE) Optional<String> timeZone,
            @JsonPropertyDescription(WEEKDAY) Optional<String> weekday,
            @JsonPropertyDescription("The number of snapshots to keep for each volume.")
                    int keep) {}

    record SnapshotSchedule(
            long id,
            List<String> volumes,
            @JsonPropertyDescription(PERIOD) String period,
            @JsonPropertyDescription(AT) String at,
            @JsonPropertyDescription(TIME_ZONE) Optional<String> timeZone,
            @JsonPropertyDescription(WEEKDAY) Optional<String> weekday,
            int keep,
            @JsonPropertyDescription(NEXT) @TextForm(time = true) String next,
            @JsonPropertyDescription(FAILURE) Optional<String> failure)
            implements Located {
        @Override
        public String location() {
            return SNAPSHOTS + "/" + id;
        }

        static SnapshotSchedule of(SnapshotSchedulesReport report) {
            SchedulesReport.Schedule row = report.report().schedules().getFirst();
            Optional<ScheduleCalendar> calendar =
                    Optional.ofNullable(report.calendars().get(row.id()));
            return new SnapshotSchedule(
                    row.id(),
                    row.volumes(),
                    row.period(),
                    row.at(),
                    calendar.map(ScheduleCalendar::timeZone),
                    calendar.flatMap(local -> local.weekdayOf(new Period(row.every()))),
                    row.keep(),
                    row.next(),
                    nonEmpty(row.failure()));
        }
    }

    /** A backup is kept if any rule keeps it. Without a rule, all are kept. */
    record Retention(
            @JsonPropertyDescription("Keeps the newest N backups.") Optional<Integer> last,
            @JsonPropertyDescription(
                            "Keeps the newest backup of each of the last N hours that have one.")
                    Optional<Integer> hourly,
            Optional<Integer> daily,
            Optional<Integer> weekly,
            Optional<Integer> monthly) {

        static Retention of(BackupTask.Keep keep) {
            return new Retention(
                    rule(keep.last()),
                    rule(keep.hourly()),
                    rule(keep.daily()),
                    rule(keep.weekly()),
                    rule(keep.monthly()));
        }

        private static Optional<Integer> rule(int count) {
            return Optional.of(count).filter(_ -> count > 0);
        }

        static ScheduleChange.Keep change(Optional<Retention> given) {
            return given.map(keep ->
                            new ScheduleChange.Keep(
                                    keep.last, keep.hourly, keep.daily, keep.weekly, keep.monthly))
                    .orElse(ScheduleChange.Keep.UNCHANGED);
        }
    }

    record NewBackupSchedule(
            @JsonPropertyDescription("They are captured at one instant.") List<String> volumes,
            @JsonPropertyDescription("The name of a backup store.") String store,
            @JsonPropertyDescription(PERIOD) String period,
            @JsonPropertyDescription(AT) Optional<String> at,
            @JsonPropertyDescription(TIME_ZONE) Optional<String> timeZone,
            @JsonPropertyDescription(WEEKDAY) Optional<String> weekday,
            Optional<Retention> keep,
            @JsonPropertyDescription("The interval between restore drills, such as `7d`.")
                    Optional<String> drillPeriod) {}

    record BackupSchedule(
            long id,
            List<String> volumes,
            @JsonPropertyDescription("Absent if this API instance does not know the store.")
                    Optional<String> store,
            @JsonPropertyDescription(PERIOD) String period,
            @JsonPropertyDescription(AT) String at,
            @JsonPropertyDescription(TIME_ZONE) Optional<String> timeZone,
            @JsonPropertyDescription(WEEKDAY) Optional<String> weekday,
            Retention keep,
            @JsonPropertyDescription("`idle`, `waiting`, `running` or `retrying`.") String state,
            @JsonPropertyDescription("The time of the last good backup.") @TextForm(time = true)
                    Optional<String> lastGood,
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

    ScheduleRoutes(ApiSettings settings, JobRunner jobs) {
        this.settings = settings;
        this.jobs = jobs;
        this.redaction = new PathRedaction(settings);
    }

    List<Route> routes() {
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
                        .performs(call ->
                                call.cluster()
                                        .submit(
                                                new Command.RemoveSchedule(
                                                        call.number("schedule"), false),
                                                Answer.Done.class)),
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
                        .answers(202, Job.class, this::run),
                Route.of(
                                "POST " + BACKUPS + "/{schedule}/drill",
                                "drillBackupSchedule",
                                CHANGE_VOLUMES,
                                "Restores the schedule's newest backups to temporary volumes now, and checks their data.")
                        .answers(202, Job.class, this::drill));
    }

    /** Returns the names of a schedule's volumes, or empty if the token may not see them all. */
    private static Optional<Map<VolumeId, String>> visible(Call call, List<VolumeId> volumes) {
        return Optional.of(call.cluster().names(volumes))
                .filter(names -> !names.isEmpty() && names.values().stream().allMatch(call::sees));
    }

    private static Page<SnapshotSchedule> listSnapshotSchedules(Call call) {
        return call.paging()
                .of(
                        snapshotRows(call),
                        row -> Paging.key(row.id()),
                        row -> snapshotSchedule(call, row));
    }

    private static SnapshotSchedule showSnapshotSchedule(Call call) {
        long id = call.number("schedule");
        return snapshotRows(call).stream()
                .filter(row -> row.id() == id)
                .findFirst()
                .flatMap(row -> snapshotSchedule(call, row))
                .orElseThrow(() -> call.notFound("schedule"));
    }

    private static List<ScheduleRow> snapshotRows(Call call) {
        return call.cluster().ask(new Query.ListSchedules(), Answer.Schedules.class).schedules();
    }

    private static Optional<SnapshotSchedule> snapshotSchedule(Call call, ScheduleRow row) {
        return visible(call, row.volumes())
                .map(names ->
                        SnapshotSchedule.of(
                                SnapshotSchedulesReport.of(call.cluster(), names, List.of(row))));
    }

    private static SnapshotSchedule scheduleSnapshots(Call call, NewSnapshotSchedule wanted) {
        List<String> volumes = wanted.volumes.stream().map(call::volume).toList();
        return SnapshotSchedule.of(
                new SnapshotSchedules(call.cluster())
                        .set(
                                volumes,
                                change(wanted.period, wanted.at, wanted.timeZone, wanted.weekday)
                                        .ofSnapshots(
                                                ScheduleChange.ofVolumes(call.cluster(), volumes),
                                                wanted.keep)));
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
        Answer.Jobs one = new Answer.Jobs(List.of(row), all.runners(), List.of(), all.nowMillis());
        return visible(call, row.volumes())
                .map(names -> first(stores, DrillsReport.ofSchedules(call.cluster(), names, one)));
    }

    private BackupSchedule scheduleBackups(Call call, NewBackupSchedule wanted) {
        List<String> volumes = wanted.volumes.stream().map(call::volume).toList();

        OfferedStores stores = settings.offered(call);
        ScheduleSettings schedule =
                change(wanted.period, wanted.at, wanted.timeZone, wanted.weekday)
                        .ofBackups(
                                ScheduleChange.ofVolumes(call.cluster(), volumes),
                                stores.named(wanted.store).task(BackupTask.Keep.ALL),
                                Retention.change(wanted.keep),
                                wanted.drillPeriod.map(ScheduleRoutes::drills));
        return first(
                stores,
                new ScheduledBackups(call.cluster())
                        .set(volumes, schedule, call.token().role() == Role.ADMIN, LOG::warn));
    }

    private BackupSchedule first(
            OfferedStores stores, DrillsReport<ScheduledBackupsReport> report) {
        ScheduledBackupsReport.Schedule row =
                report.report().schedules().stream()
                        .findFirst()
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.CONFLICT, "the schedule was removed meanwhile"));
        Optional<String> store = stores.nameAt(row.store());
        Optional<ScheduleCalendar> calendar = Optional.ofNullable(report.calendars().get(row.id()));
        UnaryOperator<String> shown =
                text -> store.isPresent() ? redaction.apply(text) : "see 'ashlar backup schedules'";
        return new BackupSchedule(
                row.id(),
                row.volumes(),
                store,
                row.period(),
                row.at(),
                calendar.map(ScheduleCalendar::timeZone),
                calendar.flatMap(local -> local.weekdayOf(new Period(row.every()))),
                Retention.of(row.keep()),
                row.state(),
                row.lastGood(),
                row.overdue(),
                row.next(),
                nonEmpty(row.failure()).map(shown),
                report.drills().stream()
                        .findFirst()
                        .map(drill ->
                                new Drill(
                                        drill.period(),
                                        drill.state(),
                                        drill.lastGood(),
                                        drill.overdue(),
                                        nonEmpty(drill.failure()).map(shown))));
    }

    private Job run(Call call) {
        return start(
                call,
                (cluster, row) ->
                        new ScheduledBackups(cluster).run(List.of(row), Wait.unlimited()));
    }

    private Job drill(Call call) {
        return start(
                call,
                (cluster, row) -> new DrillRequests(cluster).run(List.of(row), Wait.unlimited()));
    }

    private void unscheduleBackups(Call call) {
        long id = call.number("schedule");
        if (call.token().role() != Role.ADMIN) {
            // The metadata group answers for a schedule that is gone or belongs to another tenant.
            checkStore(call, settings, id);
        }
        call.cluster().submit(new Command.RemoveJob(id), Answer.Done.class);
    }

    /** Refuses a schedule that the token sees, if this instance does not offer its store. */
    static void checkStore(Call call, ApiSettings settings, long id) {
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
    private Job start(Call call, BiConsumer<MetadataClient, JobRow> work) {
        long id = call.number("schedule");
        Optional<JobRow> found = backupJob(call, id);
        Map<VolumeId, String> names =
                found.flatMap(row -> visible(call, row.volumes()))
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.NOT_FOUND, "there is no backup schedule " + id));
        requireOfferedStore(call, settings, found.orElseThrow());
        return jobs.start(
                call,
                Collections.min(names.values()),
                job -> {
                    work.accept(job.cluster(), found.orElseThrow());
                    return JobResult.NONE;
                });
    }

    static ScheduleChange change(
            String period,
            Optional<String> at,
            Optional<String> timeZone,
            Optional<String> weekday) {
        return Arguments.checked(() ->
                new ScheduleChange(
                        Period.parse(period), at.map(SnapshotSchedules::time), timeZone, weekday));
    }

    static ScheduleChange.Drills drills(String text) {
        return Arguments.checked(() -> ScheduleChange.Drills.parse(text));
    }

    private static Optional<String> nonEmpty(String text) {
        return Optional.of(text).filter(_ -> !text.isEmpty());
    }
}
