package io.ashlar.ops.backup.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.ScheduleSettings.Kind;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.SelectorStatus;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.job.Job;
import io.ashlar.ops.api.job.JobResult;
import io.ashlar.ops.api.job.JobRunner;
import io.ashlar.ops.api.job.OfferedStores;
import io.ashlar.ops.api.route.Access;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.Located;
import io.ashlar.ops.api.route.Paging;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.backup.ScheduleChange;
import io.ashlar.ops.backup.ScheduleChange.Retention;
import io.ashlar.ops.backup.ScheduleRuns;
import io.ashlar.ops.backup.ScheduleSelectors;
import io.ashlar.ops.backup.ScheduleSummary;
import io.ashlar.ops.backup.Schedules;
import io.ashlar.ops.backup.Selection;
import io.ashlar.ops.backup.SelectorVolumes;
import io.ashlar.ops.cluster.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The routes for selectors. They can affect any volume, so only an administrator changes them. */
public final class SelectorRoutes {

    private static final String SNAPSHOTS = "/v1/snapshot-selectors";
    private static final String BACKUPS = "/v1/backup-selectors";
    private static final String LABELS = "A volume matches if it has all these labels.";
    private static final String KEEP = "The number of snapshots to keep for each volume.";
    private static final String DRILL_PERIOD = "The interval between restore drills, such as `7d`.";

    record NewSnapshotSelector(
            @JsonPropertyDescription(LABELS) Map<String, String> labels,
            @JsonUnwrapped ScheduleChange change,
            @JsonPropertyDescription(KEEP) int keep) {}

    record SnapshotSelector(
            long id,
            @JsonPropertyDescription(LABELS) Map<String, String> labels,
            @JsonUnwrapped ScheduleSummary settings,
            @JsonPropertyDescription(KEEP) int keep,
            SelectorVolumes volumes)
            implements Located {
        @Override
        public String location() {
            return SNAPSHOTS + "/" + id;
        }

        static SnapshotSelector of(SelectorStatus status) {
            SelectorRow row = status.row();
            return new SnapshotSelector(
                    row.id(),
                    row.labels(),
                    ScheduleSummary.of(row.settings()),
                    row.settings().keep(),
                    SelectorVolumes.of(status));
        }
    }

    record NewBackupSelector(
            @JsonPropertyDescription(LABELS) Map<String, String> labels,
            @JsonPropertyDescription("The name of a backup store.") String store,
            @JsonUnwrapped ScheduleChange change,
            Optional<Retention> keep,
            @JsonPropertyDescription(DRILL_PERIOD) Optional<String> drillPeriod) {}

    record BackupSelector(
            long id,
            @JsonPropertyDescription(LABELS) Map<String, String> labels,
            @JsonPropertyDescription("Absent if this API instance does not know the store.")
                    Optional<String> store,
            @JsonUnwrapped ScheduleSummary settings,
            Retention keep,
            @JsonPropertyDescription(DRILL_PERIOD) Optional<String> drillPeriod,
            SelectorVolumes volumes)
            implements Located {
        @Override
        public String location() {
            return BACKUPS + "/" + id;
        }

        static BackupSelector of(OfferedStores stores, SelectorStatus status) {
            SelectorRow row = status.row();
            BackupTask task = row.settings().backup().orElseThrow();
            return new BackupSelector(
                    row.id(),
                    row.labels(),
                    stores.nameAt(task.store()),
                    ScheduleSummary.of(row.settings()),
                    Retention.of(task.keep()),
                    row.settings().drillEvery().map(Period::toString),
                    SelectorVolumes.of(status));
        }
    }

    private final ApiSettings settings;
    private final JobRunner jobs;

    public SelectorRoutes(ApiSettings settings, JobRunner jobs) {
        this.settings = settings;
        this.jobs = jobs;
    }

    public List<Route> routes() {
        List<Route> routes = new ArrayList<>();
        routes.addAll(
                readAndRemove(Kind.SNAPSHOT, SnapshotSelector.class, _ -> SnapshotSelector::of));
        routes.add(
                Route.of(
                                "POST " + SNAPSHOTS,
                                "setSnapshotSelector",
                                Access.CHANGE_CLUSTER,
                                "Schedules snapshots of each volume that has the labels, now or later. If a selector has the same labels and period, it changes the given fields.")
                        .answers(
                                201,
                                NewSnapshotSelector.class,
                                SnapshotSelector.class,
                                SelectorRoutes::setSnapshotSelector));
        routes.addAll(
                readAndRemove(
                        Kind.BACKUP,
                        BackupSelector.class,
                        call -> {
                            OfferedStores stores = settings.offered(call);
                            return status -> BackupSelector.of(stores, status);
                        }));
        routes.add(
                Route.of(
                                "POST " + BACKUPS,
                                "setBackupSelector",
                                Access.CHANGE_CLUSTER,
                                "Schedules backups of each volume that has the labels, now or later. If a selector has the same labels and store, it changes the given fields, as for a backup schedule.")
                        .answers(
                                201,
                                NewBackupSelector.class,
                                BackupSelector.class,
                                this::setBackupSelector));
        routes.add(
                Route.of(
                                "POST " + BACKUPS + "/{selector}/run",
                                "runBackupSelector",
                                Access.CHANGE_CLUSTER,
                                "Backs up the matching volumes to the selector's store now.")
                        .answers(202, Job.class, this::run));
        return routes;
    }

    /** Returns the routes that list, show and remove the selectors of one kind. */
    private static <R extends Record> List<Route> readAndRemove(
            Kind kind, Class<R> type, Function<Call, Function<SelectorStatus, R>> view) {
        String path = kind == Kind.BACKUP ? BACKUPS : SNAPSHOTS;
        String name = type.getSimpleName();
        return List.of(
                Route.of(
                                "GET " + path,
                                "list" + name + "s",
                                Access.READ_CLUSTER,
                                "Lists the selectors of " + kind.word() + " schedules.")
                        .lists(
                                type,
                                call ->
                                        call.paging()
                                                .of(
                                                        list(call, kind),
                                                        status -> Paging.key(status.row().id()),
                                                        view.apply(call).andThen(Optional::of))),
                Route.of(
                                "GET " + path + "/{selector}",
                                "get" + name,
                                Access.READ_CLUSTER,
                                "Shows a selector of " + kind.word() + " schedules.")
                        .answers(200, type, call -> view.apply(call).apply(require(call, kind))),
                Route.of(
                                "DELETE " + path + "/{selector}",
                                "remove" + name,
                                Access.CHANGE_CLUSTER,
                                "Removes a selector and its schedules. The "
                                        + kind.word()
                                        + "s stay.")
                        .performs(call -> remove(call, kind)));
    }

    private static List<SelectorStatus> list(Call call, Kind kind) {
        return new ScheduleSelectors(call.cluster(), kind).list();
    }

    /** Finds the selector in the path. */
    private static Optional<SelectorStatus> find(Call call, Kind kind) {
        long id = call.number("selector");
        return list(call, kind).stream().filter(status -> status.row().id() == id).findFirst();
    }

    private static SelectorStatus require(Call call, Kind kind) {
        return find(call, kind).orElseThrow(() -> notFound(call));
    }

    private static SnapshotSelector setSnapshotSelector(Call call, NewSnapshotSelector wanted) {
        return SnapshotSelector.of(
                set(
                        call,
                        Kind.SNAPSHOT,
                        wanted.labels,
                        current -> wanted.change.ofSnapshots(current, wanted.keep)));
    }

    private BackupSelector setBackupSelector(Call call, NewBackupSelector wanted) {
        OfferedStores stores = settings.offered(call);
        BackupTask store = stores.named(wanted.store).task(BackupTask.Keep.ALL);
        return BackupSelector.of(
                stores,
                set(
                        call,
                        Kind.BACKUP,
                        wanted.labels,
                        current ->
                                wanted.change.ofBackups(
                                        current, store, wanted.keep, wanted.drillPeriod)));
    }

    private static SelectorStatus set(
            Call call,
            Kind kind,
            Map<String, String> labels,
            Function<List<ScheduleSettings>, ScheduleSettings> change) {
        ScheduleSettings wanted =
                change.apply(
                        new Schedules(call.cluster(), kind).current(Selection.labelled(labels)));
        new ScheduleSelectors(call.cluster(), kind).set(labels, wanted);
        return list(call, kind).stream()
                .filter(status -> status.row().isReplacedBy(labels, wanted))
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.CONFLICT, "the selector was removed meanwhile"));
    }

    /** Both kinds of selector take their ids from one counter, and a route removes only its own. */
    private static void remove(Call call, Kind kind) {
        if (find(call, kind == Kind.BACKUP ? Kind.SNAPSHOT : Kind.BACKUP).isPresent()) {
            throw notFound(call);
        }
        call.cluster()
                .submit(new Command.RemoveSelector(call.number("selector")), Answer.Done.class);
    }

    private Job run(Call call) {
        SelectorRow row = require(call, Kind.BACKUP).row();
        String store = row.settings().backup().orElseThrow().store();
        if (settings.offered(call).nameAt(store).isEmpty()) {
            throw new StorageException(
                    ErrorCode.DENIED,
                    "selector " + row.id() + " uses a store that this API instance does not offer");
        }
        Selection selection = Selection.labelled(row.labels()).limitedTo(Optional.of(store));
        return jobs.start(
                call,
                "",
                job -> {
                    new ScheduleRuns(job.cluster(), Wait.unlimited())
                            .on(selection, ScheduleRuns::backUp);
                    return JobResult.NONE;
                });
    }

    private static StorageException notFound(Call call) {
        return new StorageException(
                ErrorCode.NOT_FOUND,
                "there is no selector " + call.number("selector") + " of this kind");
    }
}
