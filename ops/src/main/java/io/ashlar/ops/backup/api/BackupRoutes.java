package io.ashlar.ops.backup.api;

import static io.ashlar.ops.api.route.Access.CHANGE_VOLUMES;
import static io.ashlar.ops.api.route.Access.READ;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.api.job.Job;
import io.ashlar.ops.api.job.JobResult;
import io.ashlar.ops.api.job.JobRunner;
import io.ashlar.ops.api.job.OfferedStores;
import io.ashlar.ops.api.job.PathRedaction;
import io.ashlar.ops.api.job.RunningJob;
import io.ashlar.ops.api.route.Call;
import io.ashlar.ops.api.route.ListFilters;
import io.ashlar.ops.api.route.Page;
import io.ashlar.ops.api.route.Policy;
import io.ashlar.ops.api.route.Route;
import io.ashlar.ops.apiclient.relay.RelayMessages;
import io.ashlar.ops.backup.BackupCheckReport;
import io.ashlar.ops.backup.BackupChecks;
import io.ashlar.ops.backup.BackupChoice;
import io.ashlar.ops.backup.BackupCreation;
import io.ashlar.ops.backup.BackupDeletion;
import io.ashlar.ops.backup.BackupListReport;
import io.ashlar.ops.backup.BackupLists;
import io.ashlar.ops.backup.BackupRestore;
import io.ashlar.ops.backup.BackupsReport;
import io.ashlar.ops.backup.RestoreOptions;
import io.ashlar.ops.backup.StoreVerifications;
import io.ashlar.ops.backup.VerificationReport;
import io.ashlar.ops.backup.VolumeSources;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupOwner;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.Hold;
import io.ashlar.ops.backup.store.SharedStores;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.report.TextForm;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** The routes that make, list, verify, restore and delete backups in the configured stores. */
public final class BackupRoutes {

    private static final String ALL = "/v1/backup-stores/{store}/volumes/{volume}/backups";
    private static final String ONE = ALL + "/{backup}";

    record BackupStore(
            String name,
            @JsonPropertyDescription(
                            "The options that select this store in a backup command. `LOCATION` and `FILE` stand for paths that the API does not reveal.")
                    String options,
            @JsonPropertyDescription("When the last complete verification of its backups began.")
                    @TextForm(time = true)
                    Optional<String> lastVerified) {
        static BackupStore of(String name, BackupStoreAccess store, Answer.NamedStores all) {
            String key = store.keySource();
            return new BackupStore(
                    name,
                    StoreReference.options(
                            "LOCATION",
                            key.isEmpty() || StoreReference.isReference(key) ? key : "FILE"),
                    VerificationReport.of(StoreVerifications.at(all, store.location()))
                            .lastVerified());
        }
    }

    record StoredVolume(String name) {}

    record BackupHold(
            String id,
            @JsonPropertyDescription("What needs the backup, such as a restore.") String owner,
            @JsonPropertyDescription("When the hold was stored.") @TextForm(time = true)
                    String since,
            @JsonPropertyDescription("Whether the owner still sends heartbeats.") boolean active) {

        static List<BackupHold> on(String backup, List<Hold> holds) {
            return BackupLists.rows(holds).stream()
                    .filter(hold -> hold.backup().equals(backup))
                    .map(hold ->
                            new BackupHold(hold.id(), hold.owner(), hold.since(), hold.active()))
                    .toList();
        }
    }

    record StoredBackup(
            String name,
            @JsonPropertyDescription(
                            "Whether its description cannot be read. It then has only a name and holds.")
                    boolean damaged,
            @JsonPropertyDescription("The time of its snapshot.") @TextForm(time = true)
                    Optional<String> at,
            @JsonPropertyDescription("The size of the volume.") Optional<Long> size,
            @JsonPropertyDescription("The bytes that are not zeros.") Optional<Long> data,
            @JsonPropertyDescription(
                            "The id of the volume, which tells apart volumes that have had one name.")
                    Optional<Long> volumeId,
            @JsonPropertyDescription("While a backup has a hold, it is neither pruned nor deleted.")
                    List<BackupHold> holds,
            @JsonPropertyDescription("What a verification has found, if it is or may be damaged.")
                    Optional<String> damage) {
        static StoredBackup of(Backup backup, List<Hold> holds, Optional<String> damage) {
            return new StoredBackup(
                    backup.name(),
                    false,
                    Optional.of(Instant.ofEpochMilli(backup.atMillis()).toString()),
                    Optional.of(backup.size()),
                    Optional.of(backup.data()),
                    Optional.of(backup.volumeId()),
                    BackupHold.on(backup.name(), holds),
                    damage);
        }

        static StoredBackup of(Backups.Unreadable root, List<Hold> holds) {
            return new StoredBackup(
                    root.name(),
                    true,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    BackupHold.on(root.name(), holds),
                    Optional.empty());
        }
    }

    record NewBackup(
            @JsonPropertyDescription(
                            "The snapshot to back up. By default, the volume's current content.")
                    Optional<String> snapshot,
            @JsonPropertyDescription("Shares no data with earlier backups.")
                    Optional<Boolean> full) {}

    record Restore(
            @JsonPropertyDescription("The volume to write.") @TextForm(name = true) String to,
            @JsonPropertyDescription(
                            "Replaces the content of an existing volume, which is kept in a snapshot.")
                    Optional<Boolean> overwrite,
            @JsonPropertyDescription(
                            "Ends the job as soon as the new volume can be used. A runner copies its data in the background.")
                    Optional<Boolean> instant,
            @JsonPropertyDescription("With `instant`: ends the job only when the copy has ended.")
                    Optional<Boolean> awaitCopy,
            Optional<Policy> policy) {}

    private final ApiSettings settings;
    private final JobRunner jobs;
    private final PathRedaction redaction;

    /**
     * Separate from the stores of the jobs, so that a failed listing does not fail a running job.
     */
    private final SharedStores listedStores = new SharedStores(() -> true);

    public BackupRoutes(ApiSettings settings, JobRunner jobs) {
        this.settings = settings;
        this.jobs = jobs;
        this.redaction = new PathRedaction(settings);
    }

    public List<Route> routes() {
        return List.of(
                Route.of(
                                "GET /v1/backup-stores",
                                "listBackupStores",
                                READ,
                                "Lists the backup stores of the cluster and of this API instance.")
                        .lists(
                                BackupStore.class,
                                call -> call.paging().of(stores(call), BackupStore::name)),
                Route.of(
                                "GET /v1/backup-stores/{store}/volumes",
                                "listStoredVolumes",
                                READ,
                                "Lists the volumes that have backups in a store, including deleted ones.")
                        .with(ListFilters.PREFIX)
                        .lists(StoredVolume.class, this::volumes),
                Route.of(
                                "GET " + ALL,
                                "listBackups",
                                READ,
                                "Lists the backups of a volume by name. The volume need not exist.")
                        .lists(
                                StoredBackup.class,
                                call -> call.paging().of(list(call), StoredBackup::name)),
                Route.of("GET " + ONE, "getBackup", READ, "Shows a backup.")
                        .answers(200, StoredBackup.class, this::show),
                Route.of(
                                "POST " + ALL,
                                "createBackup",
                                CHANGE_VOLUMES,
                                "Backs up a volume or one of its snapshots.")
                        .answers(202, NewBackup.class, Job.class, this::create),
                Route.of(
                                "DELETE " + ONE,
                                "deleteBackup",
                                CHANGE_VOLUMES,
                                "Deletes a backup, and frees its space. The job fails if the backup is held.")
                        .answers(202, Job.class, this::delete),
                Route.of(
                                "POST " + ONE + "/verify",
                                "verifyBackup",
                                CHANGE_VOLUMES,
                                "Reads a backup completely. The job fails if it is damaged.")
                        .answers(202, Job.class, this::verify),
                Route.of(
                                "POST " + ONE + "/restore",
                                OperationRow.RESTORE,
                                CHANGE_VOLUMES,
                                "Writes a backup to a new volume, or over an existing one.")
                        .answers(202, Restore.class, Job.class, this::restore));
    }

    /** Returns the listings that the command line needs besides the jobs. */
    public List<Route> forCommandLine() {
        return List.of(
                Route.of("POST " + RelayMessages.BACKUPS, "relayBackups", READ, "Lists backups.")
                        .answers(
                                200,
                                RelayMessages.BackupSelection.class,
                                RelayMessages.BackupListing.class,
                                this::listing),
                Route.of("POST " + RelayMessages.FIND_BACKUP, "findBackup", READ, "Finds a backup.")
                        .answers(
                                200,
                                RelayMessages.BackupName.class,
                                BackupsReport.Backup.class,
                                this::find));
    }

    private RelayMessages.BackupListing listing(Call call, RelayMessages.BackupSelection wanted) {
        Optional<String> volume = wanted.volume().map(call::volume);
        List<String> warnings = new ArrayList<>();
        BackupListReport found =
                read(
                        call,
                        wanted.store(),
                        backups -> BackupLists.read(backups, volume, call::sees, warnings::add));
        List<BackupCheckReport.Checked> damaged =
                found.listed().damaged().stream()
                        .map(root ->
                                new BackupCheckReport.Checked(
                                        root.volume(), root.name(), redacted(root.damage())))
                        .toList();
        return new RelayMessages.BackupListing(
                new BackupsReport(found.listed().backups(), damaged),
                found.holds(),
                redacted(warnings));
    }

    private List<String> redacted(List<String> messages) {
        return messages.stream().map(redaction::apply).toList();
    }

    private BackupsReport.Backup find(Call call, RelayMessages.BackupName wanted) {
        String volume = call.volume(wanted.volume());
        Optional<String> name = wanted.name().map(text -> Call.name("backup", text));
        Function<Backups, Backup> search =
                backups -> new BackupChoice(call.cluster(), backups).find(volume, name);
        return BackupLists.row(read(call, wanted.store(), search));
    }

    private BackupStoreAccess store(Call call) {
        return settings.offered(call).named(call.path("store"));
    }

    private List<BackupStore> stores(Call call) {
        OfferedStores offered = settings.offered(call);
        return offered.byName().entrySet().stream()
                .map(store -> BackupStore.of(store.getKey(), store.getValue(), offered.known()))
                .toList();
    }

    private static SnapshotName name(Call call) {
        return new SnapshotName(call.volume(), Call.name("backup", call.path("backup")));
    }

    private StoredBackup show(Call call) {
        String name = name(call).snapshot();
        return list(call).stream()
                .filter(row -> row.name.equals(name))
                .findFirst()
                .orElseThrow(() -> call.notFound("backup"));
    }

    private Page<StoredVolume> volumes(Call call) {
        String prefix = call.text(ListFilters.PREFIX).orElse("");
        return read(
                call,
                call.path("store"),
                backups ->
                        call.paging()
                                .of(
                                        backups.volumes().stream()
                                                .filter(name ->
                                                        call.sees(name) && name.startsWith(prefix))
                                                .toList(),
                                        name -> name,
                                        name ->
                                                Optional.of(name)
                                                        .filter(backups::hasBackups)
                                                        .map(StoredVolume::new)));
    }

    private List<StoredBackup> list(Call call) {
        String volume = call.volume();
        OfferedStores offered = settings.offered(call);
        Optional<VerificationRow.Damage> damage =
                StoreVerifications.at(offered.known(), offered.named(call.path("store")).location())
                        .damageOf(volume);
        return read(call, call.path("store"), backups -> list(backups, volume, damage));
    }

    private <T> T read(Call call, String name, Function<Backups, T> listing) {
        BackupStoreAccess store = settings.offered(call).named(name);
        try {
            return listedStores.use(() -> store.use(call.cluster(), _ -> {}, listing));
        } catch (StorageException e) {
            throw new StorageException(
                    e.code(),
                    redaction
                            .naming(store.location(), name)
                            .applyAndLog(
                                    "a listing of backups failed", String.valueOf(e.getMessage())),
                    e);
        }
    }

    private List<StoredBackup> list(
            Backups backups, String volume, Optional<VerificationRow.Damage> damage) {
        Backups.Listing found = backups.listing(Optional.of(volume));
        List<Hold> holds = backups.holds(Optional.of(volume));
        return Stream.concat(
                        found.backups().stream()
                                .map(one ->
                                        StoredBackup.of(
                                                one,
                                                holds,
                                                damage.flatMap(known -> known.describe(one.name()))
                                                        .map(redaction::apply))),
                        found.unreadable().stream().map(one -> StoredBackup.of(one, holds)))
                .toList();
    }

    /** Starts a job on the request's store. Each attempt takes over the lock of earlier ones. */
    private Job start(Call call, String volume, BiFunction<RunningJob, Backups, JobResult> work) {
        BackupStoreAccess store = store(call);
        return jobs.startCopy(
                call,
                volume,
                _ -> store.location(),
                inStore(
                        store,
                        (job, backups) -> {
                            String id = job.cluster().clusterId() + "-" + job.id();
                            return work.apply(job, backups.forJob(id, job.attempt()));
                        }));
    }

    private static Function<RunningJob, JobResult> inStore(
            BackupStoreAccess store, BiFunction<RunningJob, Backups, JobResult> work) {
        return job -> store.use(job.cluster(), job::warn, backups -> work.apply(job, backups));
    }

    private Job create(Call call, NewBackup wanted) {
        String volume = call.volume();
        String location = store(call).location();
        Optional<String> snapshot = wanted.snapshot.map(name -> Call.name("snapshot", name));
        BackupOwner owner =
                call.token().role() == Role.ADMIN ? BackupOwner.OPERATOR : BackupOwner.TENANT;
        boolean full = wanted.full.orElse(false);
        boolean restricted = isRestricted(call);
        JobRunner.requireForNewJob(call, () -> call.cluster().volumeOrRetained(volume));
        return start(
                call,
                volume,
                (job, backups) -> {
                    if (restricted) {
                        backups.requireOwnCluster(job.cluster().clusterId(), volume);
                    }
                    BackupCreation creation =
                            new BackupCreation(
                                    job.cluster(),
                                    job.id(),
                                    owner,
                                    location,
                                    () -> job,
                                    job::warn,
                                    job::warn);
                    String name =
                            Backups.nameAt(job.createdAt())
                                    + "-"
                                    + job.id().toString().substring(0, 8);
                    Backup made =
                            snapshot.isPresent()
                                    ? creation.createOnce(
                                            backups, new SnapshotName(volume, snapshot.get()), full)
                                    : creation.createOnce(backups, volume, name, full);
                    return JobResult.backedUp(made.name(), made.sent());
                });
    }

    /** Returns who restores with this request. */
    static RestoreOptions.Caller caller(Call call) {
        return call.token().role() == Role.ADMIN
                ? RestoreOptions.Caller.OPERATOR
                : RestoreOptions.Caller.TENANT;
    }

    /** Decides by the name, so that a request need not wait for the store. */
    private void checkMayDelete(Call call, SnapshotName name) {
        if (call.token().role() == Role.ADMIN || BackupOwner.isNamedByJob(name.snapshot())) {
            return;
        }
        List<String> stores =
                call.cluster()
                        .ask(new Query.ListProtectedStores(name.volume()), Answer.Stores.class)
                        .locations();
        if (stores.contains(store(call).location())) {
            throw new StorageException(
                    ErrorCode.DENIED,
                    "an administrator has scheduled the backups of volume '%s' to this store, so only an administrator may delete them"
                            .formatted(name.volume()));
        }
    }

    /**
     * Whether a tenant uses a registered store. The operator cannot withhold such a store from
     * tenants, so the other backups in it need more protection.
     */
    private boolean isRestricted(Call call) {
        return call.token().role() != Role.ADMIN
                && StoreReference.name(store(call).keySource()).isPresent();
    }

    private static void requireMadeByTenant(RunningJob job, Backups backups, SnapshotName name) {
        Backup backup = backups.find(name.volume(), Optional.of(name.snapshot()));
        if (backups.isMadeByOperator(backup)
                || !backup.cluster().equals(job.cluster().clusterId().toString())) {
            throw new StorageException(
                    ErrorCode.DENIED,
                    "an administrator or another cluster has made backup '%s', so only an administrator may delete it"
                            .formatted(name));
        }
    }

    private Job delete(Call call) {
        SnapshotName name = name(call);
        checkMayDelete(call, name);
        boolean restricted = isRestricted(call);
        String location = store(call).location();
        return start(
                call,
                name.volume(),
                (job, backups) -> {
                    if (job.attempt() > 1 && !existedAt(job.createdAt(), backups, name)) {
                        return JobResult.NONE;
                    }
                    if (restricted) {
                        requireMadeByTenant(job, backups, name);
                    }
                    // The store knows no tokens, so this command checks the token and records the
                    // event.
                    job.cluster()
                            .submit(
                                    new Command.RecordRequest(
                                            name.volume(), "backup " + name + " is being deleted"),
                                    Answer.Done.class);
                    return JobResult.ofBytes(
                            new BackupDeletion(job.cluster(), location, backups, job::warn)
                                    .run(name.volume(), name.snapshot())
                                    .bytes());
                });
    }

    /** Whether the backup exists, and is not a later one of the same name. */
    private static boolean existedAt(Instant time, Backups backups, SnapshotName name) {
        Backups.Listing all = backups.listing(Optional.of(name.volume()));
        return all.unreadable().stream().anyMatch(root -> root.name().equals(name.snapshot()))
                || all.backups().stream()
                        .anyMatch(backup ->
                                backup.name().equals(name.snapshot())
                                        && backup.atMillis() <= time.toEpochMilli());
    }

    private Job verify(Call call) {
        SnapshotName name = name(call);
        BackupStoreAccess store = store(call);
        return start(
                call,
                name.volume(),
                (job, backups) -> {
                    List<String> damage =
                            new BackupChecks(job.cluster(), store, backups)
                                    .verify(Optional.of(name.toString()))
                                    .getFirst()
                                    .damage();
                    if (!damage.isEmpty()) {
                        throw new StorageException(ErrorCode.CORRUPT, String.join("; ", damage));
                    }
                    return JobResult.NONE;
                });
    }

    private Job restore(Call call, Restore wanted) {
        SnapshotName name = name(call);
        String to = call.volume(wanted.to);
        BackupStoreAccess store = store(call);
        VolumeSettings given = Policy.given(wanted.policy);
        VolumePolicy _ =
                given.applyTo(
                        VolumeSettings.DEFAULT_POLICY); // refuses an invalid one before the job
        boolean instant = wanted.instant.orElse(false);
        boolean overwrite = wanted.overwrite.orElse(false);
        if (instant && overwrite) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "'instant' creates a new volume, so it cannot be combined with 'overwrite'");
        }
        BiFunction<RunningJob, Backups, JobResult> work =
                (job, backups) -> {
                    Backup backup = backups.find(name.volume(), Optional.of(name.snapshot()));
                    BackupRestore restore =
                            new BackupRestore(
                                    job.cluster(),
                                    store,
                                    backups,
                                    backup,
                                    false,
                                    () -> job,
                                    job::warn,
                                    job::warn);
                    Optional<WrappedKey> key = settings.newKey(job.cluster(), backup.encrypted());
                    RestoreOptions options =
                            RestoreOptions.of(caller(call), given, key)
                                    .withClusterKey(job.cluster(), to, backup);
                    if (instant) {
                        restore.instantly(to, Optional.of(job.id()), 0, options);
                        if (wanted.awaitCopy.orElse(false)) {
                            new VolumeSources(job.cluster()).awaitCopy(to, Wait.unlimited(), job);
                        }
                        return JobResult.overwritten(0, Optional.empty());
                    }
                    Optional<String> kept =
                            restore.forJob(to, job.rewriteRequest(), overwrite, options);
                    return JobResult.overwritten(backup.data(), kept);
                };
        // An instant restore copies nothing here, so it does not wait for the copies of other jobs.
        return instant ? jobs.start(call, to, inStore(store, work)) : start(call, to, work);
    }
}
