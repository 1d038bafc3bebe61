package io.ashlar.ops.api.resource;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.ScheduleCalendar;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.SelectorStatus;
import io.ashlar.ops.action.schedule.ScheduleChange;
import io.ashlar.ops.action.schedule.ScheduleSelectors;
import io.ashlar.ops.api.route.Access;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Located;
import io.ashlar.ops.api.route.Page;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.cluster.Wait;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The routes for selectors. They can affect any volume, so only an administrator changes them. */
final class SelectorRoutes {

    private static final String SNAPSHOTS = "/v1/snapshot-selectors";
    private static final String BACKUPS = "/v1/backup-selectors";
    private static final String LABELS = "A volume matches if it has all these labels.";
    private static final String KEEP = "The number of snapshots to keep for each volume.";
    private static final String DRILL_PERIOD = "The interval between restore drills, such as `7d`.";

    record SelectorVolumes(
            @JsonPropertyDescription("The sum of `scheduled`, `own`, `waiting` and `blocked`.")
                    long matching,
            @JsonPropertyDescription(
                            "The number of matching volumes that have the selector's schedule.")
                    long scheduled,
            @JsonPropertyDescription(
                            "The number of matching volumes that have a schedule of their own instead.")
                    long own,
            @JsonPropertyDescription(
                            "The number of matching volumes that get the schedule after their rewrite.")
                    long waiting,
            @JsonPropertyDescription(
                            "The number of matching volumes that cannot get it; the cluster's health says why.")
                    long blocked,
            @JsonPropertyDescription("Those whose last run had an error.") long failing) {

        static SelectorVolumes of(SelectorStatus status) {
            return new SelectorVolumes(
                    status.matching(),
                    status.scheduled(),
                    status.own(),
                    status.waiting(),
                    status.blocked(),
                    status.failing());
        }
    }

    record NewSnapshotSelector(
            @JsonPropertyDescription(LABELS) Map<String, String> labels,
            @JsonPropertyDescription(ScheduleRoutes.PERIOD) String period,
            @JsonPropertyDescription(ScheduleRoutes.AT) Optional<String> at,
            @JsonPropertyDescription(ScheduleRoutes.TIME_ZONE) Optional<String> timeZone,
            @JsonPropertyDescription(ScheduleRoutes.WEEKDAY) Optional<String> weekday,
            @JsonPropertyDescription(KEEP) int keep) {}

    record SnapshotSelector(
            long id,
            @JsonPropertyDescription(LABELS) Map<String, String> labels,
            @JsonPropertyDescription(ScheduleRoutes.PERIOD) String period,
            @JsonPropertyDescription(ScheduleRoutes.AT) String at,
            @JsonPropertyDescription(ScheduleRoutes.TIME_ZONE) Optional<String> timeZone,
            @JsonPropertyDescription(ScheduleRoutes.WEEKDAY) Optional<String> weekday,
            @JsonPropertyDescription(KEEP) int keep,
            SelectorVolumes volumes)
            implements Located {
        @Override
        public String location() {
            return SNAPSHOTS + "/" + id;
        }
    }

    record NewBackupSelector(
            @JsonPropertyDescription(LABELS) Map<String, String> labels,
            @JsonPropertyDescription("The name of a backup store.") String store,
            @JsonPropertyDescription(ScheduleRoutes.PERIOD) String period,
            @JsonPropertyDescription(ScheduleRoutes.AT) Optional<String> at,
            @JsonPropertyDescription(ScheduleRoutes.TIME_ZONE) Optional<String> timeZone,
            @JsonPropertyDescription(ScheduleRoutes.WEEKDAY) Optional<String> weekday,
            Optional<ScheduleRoutes.Retention> keep,
            @JsonPropertyDescription(DRILL_PERIOD) Optional<String> drillPeriod) {}

    record BackupSelector(
            long id,
            @JsonPropertyDescription(LABELS) Map<String, String> labels,
            @JsonPropertyDescription("Absent if this API instance does not know the store.")
                    Optional<String> store,
            @JsonPropertyDescription(ScheduleRoutes.PERIOD) String period,
            @JsonPropertyDescription(ScheduleRoutes.AT) String at,
            @JsonPropertyDescription(ScheduleRoutes.TIME_ZONE) Optional<String> timeZone,
            @JsonPropertyDescription(ScheduleRoutes.WEEKDAY) Optional<String> weekday,
            ScheduleRoutes.Retention keep,
            @JsonPropertyDescription(DRILL_PERIOD) Optional<String> drillPeriod,
            SelectorVolumes volumes)
            implements Located {
        @Override
        public String location() {
            return BACKUPS + "/" + id;
        }
    }

    private final ApiSettings settings;
    private final JobRunner jobs;

    SelectorRoutes(ApiSettings settings, JobRunner jobs) {
        this.settings = settings;
        this.jobs = jobs;
    }

    List<Route> routes() {
        return List.of(
                Route.of(
                                "GET " + SNAPSHOTS,
                                "listSnapshotSelectors",
                                Access.READ_CLUSTER,
                                "Lists the selectors of snapshot schedules.")
                        .lists(
                                SnapshotSelector.class,
                                call ->
                                        page(
                                                call,
                                                snapshots(call),
                                                SelectorRoutes::snapshotSelector)),
                Route.of(
                                "POST " + SNAPSHOTS,
                                "setSnapshotSelector",
                                Access.CHANGE_CLUSTER,
                                "Schedules snapshots of each volume that has the labels, now or later. If a selector has the same labels and period, it changes the given fields.")
                        .answers(
                                201,
                                NewSnapshotSelector.class,
                                SnapshotSelector.class,
                                SelectorRoutes::setSnapshotSelector),
                Route.of(
                                "GET " + SNAPSHOTS + "/{selector}",
                                "getSnapshotSelector",
                                Access.READ_CLUSTER,
                                "Shows a selector of snapshot schedules.")
                        .answers(
                                200,
                                SnapshotSelector.class,
                                call -> snapshotSelector(status(call, snapshots(call)))),
                Route.of(
                                "DELETE " + SNAPSHOTS + "/{selector}",
                                "removeSnapshotSelector",
                                Access.CHANGE_CLUSTER,
                                "Removes a selector and its schedules. The snapshots stay.")
                        .performs(call -> remove(call, backups(call))),
                Route.of(
                                "GET " + BACKUPS,
                                "listBackupSelectors",
                                Access.READ_CLUSTER,
                                "Lists the selectors of backup schedules.")
                        .lists(BackupSelector.class, this::listBackupSelectors),
                Route.of(
                                "POST " + BACKUPS,
                                "setBackupSelector",
                                Access.CHANGE_CLUSTER,
                                "Schedules backups of each volume that has the labels, now or later. If a selector has the same labels and store, it changes the given fields, as for a backup schedule.")
                        .answers(
                                201,
                                NewBackupSelector.class,
                                BackupSelector.class,
                                this::setBackupSelector),
                Route.of(
                                "GET " + BACKUPS + "/{selector}",
                                "getBackupSelector",
                                Access.READ_CLUSTER,
                                "Shows a selector of backup schedules.")
                        .answers(
                                200,
                                BackupSelector.class,
                                call ->
                                        backupSelector(
                                                settings.offered(call),
                                                status(call, backups(call)))),
                Route.of(
                                "DELETE " + BACKUPS + "/{selector}",
                                "removeBackupSelector",
                                Access.CHANGE_CLUSTER,
                                "Removes a selector and its schedules. The backups stay.")
                        .performs(call -> remove(call, snapshots(call))),
                Route.of(
                                "POST " + BACKUPS + "/{selector}/run",
                                "runBackupSelector",
                                Access.CHANGE_CLUSTER,
                                "Backs up the matching volumes to the selector's store now.")
                        .answers(202, Job.class, this::run));
    }

    private static ScheduleSelectors snapshots(Call call) {
        return ScheduleSelectors.ofSnapshots(call.cluster());
    }

    private static ScheduleSelectors backups(Call call) {
        return ScheduleSelectors.ofBackups(call.cluster());
    }

    private static <R extends Record> Page<R> page(
            Call call, ScheduleSelectors selectors, Function<SelectorStatus, R> view) {
        return call.paging()
                .of(
                        selectors.list(),
                        status -> Paging.key(status.row().id()),
                        status -> Optional.of(view.apply(status)));
    }

    private static SnapshotSelector setSnapshotSelector(Call call, NewSnapshotSelector wanted) {
        return snapshotSelector(
                set(
                        call,
                        snapshots(call),
                        wanted.labels,
                        ScheduleRoutes.change(
                                        wanted.period, wanted.at, wanted.timeZone, wanted.weekday)
                                .ofSnapshots(
                                        ScheduleChange.ofSelectors(call.cluster(), wanted.labels),
                                        wanted.keep)));
    }

    private Page<BackupSelector> listBackupSelectors(Call call) {
        OfferedStores stores = settings.offered(call);
        return page(call, backups(call), status -> backupSelector(stores, status));
    }

    private BackupSelector setBackupSelector(Call call, NewBackupSelector wanted) {
        OfferedStores stores = settings.offered(call);
        return backupSelector(
                stores,
                set(
                        call,
                        backups(call),
                        wanted.labels,
                        ScheduleRoutes.change(
                                        wanted.period, wanted.at, wanted.timeZone, wanted.weekday)
                                .ofBackups(
                                        ScheduleChange.ofSelectors(call.cluster(), wanted.labels),
                                        stores.named(wanted.store).task(BackupTask.Keep.ALL),
                                        ScheduleRoutes.Retention.change(wanted.keep),
                                        wanted.drillPeriod.map(ScheduleRoutes::drills))));
    }

    private static SelectorStatus set(
            Call call,
            ScheduleSelectors selectors,
            Map<String, String> labels,
            ScheduleSettings wanted) {
        call.cluster().submit(new Command.SetSelector(labels, wanted), Answer.Done.class);
        return selectors.list().stream()
                .filter(status -> status.row().isReplacedBy(labels, wanted))
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.CONFLICT, "the selector was removed meanwhile"));
    }

    private static SnapshotSelector snapshotSelector(SelectorStatus status) {
        SelectorRow row = status.row();
        return new SnapshotSelector(
                row.id(),
                row.labels(),
                row.settings().recurrence().every().toString(),
                at(row),
                row.settings().calendar().map(ScheduleCalendar::timeZone),
                weekday(row.settings()),
                row.settings().keep(),
                SelectorVolumes.of(status));
    }

    private static BackupSelector backupSelector(OfferedStores stores, SelectorStatus status) {
        SelectorRow row = status.row();
        BackupTask task = row.settings().backup().orElseThrow();
        return new BackupSelector(
                row.id(),
                row.labels(),
                stores.nameAt(task.store()),
                row.settings().recurrence().every().toString(),
                at(row),
                row.settings().calendar().map(ScheduleCalendar::timeZone),
                weekday(row.settings()),
                ScheduleRoutes.Retention.of(task.keep()),
                row.settings().drillEvery().map(Period::toString),
                SelectorVolumes.of(status));
    }

    private static Optional<String> weekday(ScheduleSettings schedule) {
        return schedule.calendar()
                .flatMap(calendar -> calendar.weekdayOf(schedule.recurrence().every()));
    }

    private static String at(SelectorRow row) {
        return LocalTime.ofSecondOfDay(row.settings().recurrence().atSeconds()).toString();
    }

    private static SelectorStatus status(Call call, ScheduleSelectors selectors) {
        long id = call.number("selector");
        return selectors.list().stream()
                .filter(status -> status.row().id() == id)
                .findFirst()
                .orElseThrow(() -> notFound(id));
    }

    private static Optional<SelectorRow> find(ScheduleSelectors selectors, long id) {
        return selectors.list().stream()
                .map(SelectorStatus::row)
                .filter(row -> row.id() == id)
                .findFirst();
    }

    /** Both kinds of selector take their ids from one counter, and a route removes only its own. */
    private static void remove(Call call, ScheduleSelectors otherKind) {
        long id = call.number("selector");
        if (find(otherKind, id).isPresent()) {
            throw notFound(id);
        }
        call.cluster().submit(new Command.RemoveSelector(id), Answer.Done.class);
    }

    private Job run(Call call) {
        long id = call.number("selector");
        SelectorRow row = find(backups(call), id).orElseThrow(() -> notFound(id));
        String store = row.settings().backup().orElseThrow().store();
        if (settings.offered(call).nameAt(store).isEmpty()) {
            throw new StorageException(
                    ErrorCode.DENIED,
                    "selector " + id + " uses a store that this API instance does not offer");
        }
        return jobs.start(
                call,
                "",
                job -> {
                    ScheduleSelectors.ofBackups(job.cluster())
                            .run(row.labels(), Optional.of(store), Wait.unlimited());
                    return JobResult.NONE;
                });
    }

    private static StorageException notFound(long id) {
        return new StorageException(
                ErrorCode.NOT_FOUND, "there is no selector " + id + " of this kind");
    }
}
