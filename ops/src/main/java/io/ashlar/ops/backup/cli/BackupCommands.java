package io.ashlar.ops.backup.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.apiclient.relay.ApiJobs;
import io.ashlar.ops.backup.BackupCheckReport;
import io.ashlar.ops.backup.BackupChecks;
import io.ashlar.ops.backup.BackupChoice;
import io.ashlar.ops.backup.BackupCreation;
import io.ashlar.ops.backup.BackupDeletion;
import io.ashlar.ops.backup.BackupLists;
import io.ashlar.ops.backup.BackupPruneReport;
import io.ashlar.ops.backup.BackupReleaseReport;
import io.ashlar.ops.backup.BackupRepairReport;
import io.ashlar.ops.backup.BackupRestore;
import io.ashlar.ops.backup.BackupServer;
import io.ashlar.ops.backup.BackupTablesReport;
import io.ashlar.ops.backup.BackupsReport;
import io.ashlar.ops.backup.ClaimBackups;
import io.ashlar.ops.backup.ClaimBackupsReport;
import io.ashlar.ops.backup.ClusterState;
import io.ashlar.ops.backup.RestoreOptions;
import io.ashlar.ops.backup.RestoreReport;
import io.ashlar.ops.backup.SourceStartReport;
import io.ashlar.ops.backup.StoreRestore;
import io.ashlar.ops.backup.StoreRestoreReport;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupOwner;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.Hold;
import io.ashlar.ops.backup.store.RestorePlan;
import io.ashlar.ops.cli.config.TrustedNetworkOption;
import io.ashlar.ops.cli.session.BackgroundCommand;
import io.ashlar.ops.cli.session.Confirmation;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.OutputFormat;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.volume.RewriteRequest;
import io.ashlar.ops.volume.VolumeCreation;
import io.ashlar.ops.volume.cli.OverwriteOptions;
import io.ashlar.ops.volume.cli.SettingOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ashlar backup}: the subcommands that work directly on a backup store. */
@Command(
        name = "backup",
        addMethodSubcommands = false,
        description = "Manages incremental backups of volumes in a directory or an S3 bucket.")
public final class BackupCommands {
    private final Session session;
    private final Confirmation confirmation;

    @Spec private CommandSpec spec = CommandSpec.create();

    public BackupCommands(Session session, Confirmation confirmation) {
        this.session = session;
        this.confirmation = confirmation;
    }

    /** Prints the result of {@code work}, and returns it. */
    private <R extends Report> R run(StoreOptions store, Function<Backups, R> work) {
        R report = store.access(session).use(session, session.warnings(), work);
        session.print(report);
        return report;
    }

    /** After a login, runs {@code job} with the store's name in place of {@code work}. */
    private <R extends Report> R run(
            StoreOptions store, BiFunction<ApiJobs, String, R> job, Function<Backups, R> work) {
        Optional<R> relayed = session.apiJobs().map(jobs -> job.apply(jobs, store.name(session)));
        relayed.ifPresent(session::print);
        return relayed.orElseGet(() -> run(store, work));
    }

    /** Finds {@code VOLUME@NAME}, or the newest backup of {@code VOLUME}. */
    private static Backup find(String target, BiFunction<String, Optional<String>, Backup> search) {
        Optional<SnapshotName> name = SnapshotName.of(target);
        return search.apply(
                name.map(SnapshotName::volume).orElse(target), name.map(SnapshotName::snapshot));
    }

    private BackupRestore restoreOf(
            StoreOptions store, Backups backups, Backup backup, boolean skipUnreadable) {
        return new BackupRestore(
                session,
                store.access(session),
                backups,
                backup,
                skipUnreadable,
                session::progress,
                session.warnings(),
                session.err()::println);
    }

    @LongRunning(until = "the backup is stored", local = true)
    @Command(
            name = "create",
            description =
                    "Backs up a snapshot, or a volume's current content by way of a "
                            + "temporary snapshot.")
    void create(
            @Parameters(paramLabel = "VOLUME[@NAME]") String target,
            @Option(
                            names = "--full",
                            description = "Sends all data, and shares none with earlier backups.")
                    boolean full,
            @Mixin StoreOptions store) {
        run(
                store,
                (jobs, name) -> jobs.backUp(name, target, full),
                backups -> {
                    Backup made = creation(store).create(backups, target, full);
                    saveRecord(store, backups);
                    return new BackupsReport(List.of(BackupLists.row(made)));
                });
    }

    private void saveRecord(StoreOptions store, Backups backups) {
        try {
            var _ = ClusterState.read(session).saveTo(backups, store.access(session));
        } catch (StorageException e) {
            session.warnings()
                    .accept(
                            "the backup is stored, but the cluster's record is not: "
                                    + e.getMessage());
        }
    }

    /** Checks show no progress. If no backup matches, a background caller waits for the end. */
    private BackupChecks checks(StoreOptions store, Backups backups, Optional<String> target) {
        if (BackgroundCommand.isThisProcess()) {
            Optional<SnapshotName> one = target.flatMap(SnapshotName::of);
            if (backups.listing(one.map(SnapshotName::volume).or(() -> target)).backups().stream()
                    .anyMatch(backup ->
                            one.isEmpty() || one.get().snapshot().equals(backup.name()))) {
                BackgroundCommand.workBegins();
            }
        }
        return new BackupChecks(session, store.access(session), backups);
    }

    private BackupCreation creation(StoreOptions store) {
        return new BackupCreation(
                session,
                UUID.randomUUID(),
                BackupOwner.OPERATOR,
                store.access(session).location(),
                session::progress,
                session.warnings(),
                session.err()::println);
    }

    @Command(
            name = "list",
            description = "Lists the backups of a volume, or all, and the holds on them.")
    void list(
            @Parameters(arity = "0..1", paramLabel = "VOLUME") Optional<String> volume,
            @Mixin StoreOptions store) {
        run(
                store,
                (jobs, name) -> jobs.list(name, volume),
                backups -> BackupLists.read(backups, volume, _ -> true, session.warnings()));
    }

    @Command(name = "claims", description = "Lists the backups of Kubernetes claims.")
    void claims(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "NAMESPACE[/CLAIM]",
                            description = "One namespace or claim; by default, all in the store.")
                    Optional<String> filter,
            @Mixin StoreOptions store) {
        run(
                store,
                backups -> {
                    ClaimBackupsReport report =
                            ClaimBackups.read(backups, session.warnings()).report(filter);
                    if (report.backups().isEmpty()) {
                        session.warnings()
                                .accept(
                                        "this store has no backup of "
                                                + filter.map(text -> "'" + text + "'")
                                                        .orElse("a claim"));
                    }
                    return report;
                });
    }

    @LongRunning(until = "the backup is restored", local = true)
    @Command(
            name = "restore",
            description =
                    "Writes a backup to a new volume, over an existing one, or to an image file.")
    void restore(
            @Parameters(
                            paramLabel = "VOLUME[@NAME]",
                            description = "The backup; without a name, the newest of the volume.")
                    String target,
            @Option(
                            names = "--to",
                            paramLabel = "VOLUME",
                            description =
                                    "The volume to write (default: the name of the backed-up volume).")
                    Optional<String> to,
            @Option(
                            names = "--to-file",
                            paramLabel = "FILE",
                            description = "Writes a raw image instead. This needs no cluster.")
                    Optional<Path> toFile,
            @Option(
                            names = "--overwrite",
                            description =
                                    "Replaces the content of an existing volume or file. The backup is read first, and a snapshot keeps a volume's old content.")
                    boolean overwrite,
            @Mixin OverwriteOptions guards,
            @Option(
                            names = "--instant",
                            description =
                                    "Makes a new volume usable at once. A runner copies its data in the background.")
                    boolean instant,
            @Option(
                            names = "--skip-unreadable",
                            description =
                                    "Restores damaged blocks as zeros and lists them. The exit code is 1 if there are any.")
                    boolean skipUnreadable,
            @Option(
                            names = "--block-size",
                            paramLabel = "BYTES",
                            description =
                                    "The logical block size that NVMe hosts see, 512 or 4096 (default: that of the backed-up volume).")
                    Optional<Integer> blockSize,
            @Mixin SettingOptions settings,
            @Option(
                            names = "--master-key",
                            paramLabel = "FILE",
                            description = "Encrypts a new volume, as 'volume create' does.")
                    Optional<Path> masterKey,
            @Mixin StoreOptions store) {
        if (toFile.isPresent() && (to.isPresent() || masterKey.isPresent())) {
            throw usage("restore", "--to-file cannot be combined with --to or --master-key");
        }
        if (instant && (toFile.isPresent() || overwrite)) {
            throw usage(
                    "restore",
                    "--instant creates a new volume, so it cannot be combined with --to-file or --overwrite");
        }
        long startNanos = System.nanoTime();
        VolumePolicy _ =
                settings.given()
                        .applyTo(VolumeSettings.DEFAULT_POLICY); // refuses invalid options early
        Optional<WrappedKey> key = VolumeCreation.newKey(masterKey);
        RestoreOptions options =
                new RestoreOptions(
                        RestoreOptions.Caller.OPERATOR, settings.given(), key, blockSize, Map.of());
        Report report =
                this.<Report>run(
                        store,
                        (jobs, from) ->
                                instant
                                        ? jobs.restoreInstantly(from, target, to, settings.given())
                                        : jobs.restore(
                                                from, target, to, overwrite, settings.given()),
                        backups -> {
                            Backup backup =
                                    find(
                                            target,
                                            toFile.isPresent()
                                                    ? backups::find
                                                    : new BackupChoice(session, backups)::find);
                            BackupRestore restore =
                                    restoreOf(store, backups, backup, skipUnreadable);
                            String volume = to.orElse(backup.volume());
                            if (instant) {
                                restore.instantly(
                                        volume,
                                        Optional.empty(),
                                        0,
                                        options.withClusterKey(session, volume, backup));
                                return SourceStartReport.since(
                                        startNanos, volume, backup.fullName());
                            }
                            return toFile.isPresent()
                                    ? restore.toFile(toFile.get(), overwrite)
                                    : restore.toVolume(
                                            volume,
                                            RewriteRequest.once(),
                                            Optional.of(guards.policy()).filter(_ -> overwrite),
                                            options.withClusterKey(session, volume, backup));
                        });
        if (report instanceof RestoreReport restored) {
            restored.requireComplete();
        }
    }

    @LongRunning(until = "the volumes are restored", local = true)
    @Command(
            name = "restore-all",
            description =
                    "Restores a lost cluster's volumes and configuration, and takes over its backups. It prints its plan first, and can be repeated.")
    void restoreAll(
            @Option(
                            names = "--prefix",
                            paramLabel = "PREFIX",
                            description = "Restores only the volumes whose names begin with this.")
                    Optional<String> prefix,
            @Option(
                            names = "--cluster",
                            paramLabel = "ID",
                            description =
                                    "Chooses the cluster if the store has the backups of several.")
                    Optional<String> cluster,
            @Option(
                            names = "--exclude",
                            paramLabel = "NAME",
                            split = ",",
                            description = "Leaves these volumes out.")
                    @Nullable List<String> exclude,
            @Option(
                            names = "--at",
                            paramLabel = "TIME",
                            description =
                                    "Restores the cluster as it was then, such as 2027-01-04T02:00:00Z.")
                    Optional<Instant> at,
            @Option(
                            names = "--trial",
                            description =
                                    "Takes nothing over, because the original cluster is still in use.")
                    boolean trial,
            @Option(
                            names = "--dry-run",
                            description = "Prints and checks the plan, and changes nothing.")
                    boolean dryRun,
            @Option(
                            names = "--instant",
                            description =
                                    "Makes each volume usable at once. The runners copy the data in the background.")
                    boolean instant,
            @Mixin SettingOptions settings,
            @Option(
                            names = "--master-key",
                            paramLabel = "FILE",
                            description = "Encrypts the volumes that were encrypted.")
                    Optional<Path> masterKey,
            @Mixin StoreOptions store) {
        var _ = settings.given().applyTo(VolumeSettings.DEFAULT_POLICY); // refuses invalid options
        Optional<BackupStoreAccess> shared = store.forRunners(session);
        BackupStoreAccess access = shared.orElseGet(() -> store.access(session));
        StoreRestore.Options options =
                new StoreRestore.Options(
                        new RestorePlan.Scope(
                                prefix.orElse(""),
                                exclude == null ? Set.of() : Set.copyOf(exclude),
                                normalized(cluster),
                                at),
                        instant,
                        trial || shared.isEmpty(),
                        settings.given(),
                        masterKey);
        StoreRestoreReport report =
                run(
                        store,
                        backups -> {
                            StoreRestore restore =
                                    new StoreRestore(
                                            session, access, backups, options, session.warnings());
                            if (session.format() == OutputFormat.TEXT) {
                                session.print(restore.plan());
                            }
                            return restore.run(
                                    dryRun,
                                    backup ->
                                            restoreOf(
                                                    store,
                                                    backups,
                                                    backup,
                                                    /* skipUnreadable= */ false),
                                    session.warnings()::all);
                        });
        report.requireComplete();
    }

    @Command(
            name = "serve",
            description =
                    "Serves a backup as a read-only NBD export, until it is stopped. This needs no cluster.")
    void serve(
            @Parameters(
                            paramLabel = "VOLUME[@NAME]",
                            description = "The backup; without a name, the newest of the volume.")
                    String target,
            @Option(
                            names = "--socket",
                            paramLabel = "FILE",
                            description = "The Unix socket to listen on (default: VOLUME.sock).")
                    Optional<Path> socket,
            @Option(
                            names = "--listen",
                            paramLabel = "HOST:PORT",
                            description =
                                    "Listens on TCP instead, without TLS. Any address but loopback needs --trusted-network.")
                    Optional<HostPort> listen,
            @Mixin TrustedNetworkOption network,
            @Option(
                            names = "--skip-unreadable",
                            description =
                                    "Serves damaged blocks as zeros, with a warning, instead of failing their reads.")
                    boolean skipUnreadable,
            @Mixin StoreOptions store) {
        if (socket.isPresent() && listen.isPresent()) {
            throw usage("serve", "--socket cannot be combined with --listen");
        }
        listen.ifPresent(address -> network.require(address, "the backup's data"));
        Consumer<String> warnings = session.err()::println;
        store.access(session)
                .use(
                        session,
                        warnings,
                        backups -> {
                            Backup backup = find(target, backups::find);
                            Path path = socket.orElse(Path.of(backup.volume() + ".sock"));
                            new BackupServer(backups, backup, skipUnreadable, warnings)
                                    .run(listen, path, session::print);
                            return true;
                        });
    }

    @LongRunning(until = "the backups are verified", local = true)
    @Command(
            name = "verify",
            description =
                    "Reads backups completely. It fails if one is damaged, or if there is none.")
    void verify(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "VOLUME[@NAME]",
                            description =
                                    "One backup, or all of a volume; by default, all in the store.")
                    Optional<String> target,
            @Mixin StoreOptions store) {
        BackupCheckReport report =
                run(
                        store,
                        (jobs, name) -> jobs.verify(name, target),
                        backups ->
                                new BackupCheckReport(
                                        checks(store, backups, target).verify(target)));
        long damaged = report.backups().stream().filter(one -> !one.damage().isEmpty()).count();
        if (damaged > 0) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    damaged + " of " + report.backups().size() + " backups are damaged");
        }
    }

    @LongRunning(until = "the backups are repaired", local = true)
    @Command(
            name = "repair",
            description = {
                "Repairs a volume's damaged backups with the blocks that the volume still has.",
                "It verifies all backups first. If one is damaged, it makes a new backup, and takes the missing blocks from there."
            })
    void repair(@Parameters(paramLabel = "VOLUME") String volume, @Mixin StoreOptions store) {
        BackupRepairReport report =
                run(
                        store,
                        backups ->
                                checks(store, backups, Optional.of(volume))
                                        .repair(
                                                volume,
                                                () -> creation(store).repair(backups, volume)));
        if (!report.damaged().isEmpty()) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    report.damaged().size()
                            + " backups are still damaged: restore them with --skip-unreadable, or remove them with 'ashlar backup delete'");
        }
    }

    @LongRunning(until = "the space is freed", local = true)
    @Command(
            name = "prune",
            description =
                    "Deletes the backups of a volume that no --keep option keeps and that are not held, and frees their space.")
    void prune(
            @Parameters(paramLabel = "VOLUME") String volume,
            @Mixin RetentionOptions keep,
            @Option(
                            names = "--dry-run",
                            description = "Lists what would be deleted, and changes nothing.")
                    boolean dryRun,
            @Option(
                            names = "--cluster",
                            paramLabel = "ID",
                            description =
                                    "Prunes this cluster's backups. By default, those of the cluster that --metadata names.")
                    Optional<String> cluster,
            @Mixin StoreOptions store) {
        BackupTask.Keep retention =
                keep.retention()
                        .orElseThrow(() ->
                                usage(
                                        "prune",
                                        "Missing required option: '--keep=N', or one of --keep-hourly, --keep-daily, --keep-weekly and --keep-monthly"));
        run(
                store,
                backups -> {
                    Backups.Pruned pruned =
                            backups.prune(
                                    volume,
                                    retention,
                                    normalized(cluster).or(this::namedCluster),
                                    dryRun,
                                    BackgroundCommand::workBegins);
                    return new BackupPruneReport(
                            volume,
                            pruned.deleted(),
                            pruned.bytes(),
                            dryRun,
                            BackupLists.rows(pruned.held()));
                });
    }

    private static Optional<String> normalized(Optional<String> cluster) {
        return cluster.map(id -> id.toLowerCase(Locale.ROOT));
    }

    /** Returns the cluster's id, or empty if none is configured: pruning also works without one. */
    private Optional<String> namedCluster() {
        try {
            session.namedGroup();
        } catch (StorageException _) {
            return Optional.empty();
        }
        try {
            return Optional.of(session.clusterId().toString());
        } catch (StorageException e) {
            throw new StorageException(
                    e.code(),
                    "nothing was deleted, because the backups may be another cluster's (%s): name their cluster with --cluster ID, from 'ashlar backup list -o json'"
                            .formatted(e.getMessage()),
                    e);
        }
    }

    @Command(
            name = "delete",
            description =
                    "Deletes one backup, even a damaged one, and frees its space. It asks for confirmation on a terminal.")
    void delete(
            @Parameters(paramLabel = "VOLUME[@NAME]") String target,
            @Option(
                            names = "--unfinished",
                            description =
                                    "Deletes the data of VOLUME's interrupted backups instead.")
                    boolean unfinished,
            @Option(names = "--yes", description = "Does not ask for confirmation.") boolean yes,
            @Mixin StoreOptions store) {
        Optional<SnapshotName> name = SnapshotName.of(target);
        if (name.isPresent() == unfinished) {
            throw usage("delete", "name one backup as VOLUME@NAME, or a VOLUME with --unfinished");
        }
        if (name.isPresent()
                && !yes
                && !confirmation.confirm("Delete backup '" + target + "' permanently?")) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "backup '" + target + "' was not deleted: the answer was not yes");
        }
        String volume = name.map(SnapshotName::volume).orElse(target);
        run(
                store,
                (jobs, from) -> jobs.delete(from, name.orElseThrow()),
                backups -> {
                    Backups.Pruned pruned =
                            name.map(one ->
                                            new BackupDeletion(
                                                            session,
                                                            store.access(session).location(),
                                                            backups,
                                                            session.warnings())
                                                    .run(volume, one.snapshot()))
                                    .orElseGet(() -> backups.deleteUnfinished(volume));
                    return new BackupPruneReport(volume, pruned.deleted(), pruned.bytes());
                });
    }

    @Command(
            name = "release",
            description =
                    "Releases the hold that a restore has on a backup, so that the backup can be deleted. The restore may then be impossible to finish.")
    void release(
            @Parameters(paramLabel = "HOLD", description = "The hold's id, from 'backup list'.")
                    UUID id,
            @Option(
                            names = "--force",
                            description =
                                    "Releases the hold even if its owner still sends heartbeats.")
                    boolean force,
            @Mixin StoreOptions store) {
        run(
                store,
                backups -> new BackupReleaseReport(BackupLists.rows(release(backups, id, force))));
    }

    private static List<Hold> release(Backups backups, UUID id, boolean force) {
        List<Hold> holds =
                backups.holds(Optional.empty()).stream()
                        .filter(hold -> hold.id().equals(id))
                        .toList();
        if (holds.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "there is no hold "
                            + id
                            + " in this store: 'ashlar backup list' shows the holds");
        }
        for (Hold hold : holds) {
            if (hold.active() && !force) {
                throw new StorageException(
                        ErrorCode.IN_USE, backups.describe(hold) + ", or add --force");
            }
        }
        backups.record("backup.release", id.toString(), "");
        return holds.stream().flatMap(hold -> backups.release(hold.volume(), id).stream()).toList();
    }

    @Command(
            name = "tables",
            description =
                    "Fetches the newest export of the mapping tables that a scheduled "
                            + "backup stored.")
    void tables(
            @Parameters(paramLabel = "FILE") Path file,
            @Option(
                            names = "--cluster",
                            paramLabel = "ID",
                            description =
                                    "Chooses the cluster if the store has the tables of several.")
                    Optional<String> cluster,
            @Mixin StoreOptions store) {
        run(
                store,
                backups -> {
                    byte[] export = backups.tables(normalized(cluster));
                    backups.record(
                            "backup.tables", cluster.orElse(""), "file=" + file.toAbsolutePath());
                    try {
                        DurableFile.replacePrivately(file, out -> out.write(export));
                    } catch (IOException e) {
                        throw StorageException.io("cannot write " + file, e);
                    }
                    return new BackupTablesReport(file.toString(), export.length);
                });
    }

    private ParameterException usage(String command, String message) {
        return new ParameterException(spec.subcommands().get(command), message);
    }
}
