package io.ashlar.ops.cli;

import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.ops.backup.Backup;
import io.ashlar.ops.backup.BackupKey;
import io.ashlar.ops.backup.Backups;
import io.ashlar.ops.report.BackupCheckReport;
import io.ashlar.ops.report.BackupPruneReport;
import io.ashlar.ops.report.BackupsReport;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar backup ...}. */
@Command(
        name = "backup",
        description = "Saves volumes outside the cluster: each time only what changed.")
final class BackupCommands {

    /** Where backups are. */
    static final class Store {

        @Option(
                names = "--store",
                required = true,
                paramLabel = "STORE",
                description = "A directory, or s3://BUCKET/PREFIX.")
        private String location = "";

        @Option(
                names = "--key",
                paramLabel = "FILE",
                description = "Encrypts and decrypts; 'openssl rand -base64 32' makes one.")
        private Optional<Path> key = Optional.empty();

        <R> R use(Function<Backups, R> work) {
            try (Backups backups = Backups.open(location, key.map(BackupKey::read))) {
                return work.apply(backups);
            }
        }
    }

    private final Session session;
    private final PrintWriter progress;

    BackupCommands(Session session, PrintWriter progress) {
        this.session = session;
        this.progress = progress;
    }

    @Command(
            name = "create",
            description =
                    "Saves a snapshot, or a volume as it is now: then a snapshot is taken for"
                            + " it, and deleted afterwards.")
    void create(
            @Parameters(paramLabel = "VOLUME[@NAME]") String what,
            @ArgGroup(exclusive = false, multiplicity = "1") Store store) {
        BackupRun run = new BackupRun(session, progress);
        Backup made = store.use(backups -> run.create(backups, what));
        session.print(report(List.of(made)));
    }

    @Command(name = "list", description = "Lists the backups of a volume, or all.")
    void list(
            @Parameters(arity = "0..1", paramLabel = "VOLUME") Optional<String> volume,
            @ArgGroup(exclusive = false, multiplicity = "1") Store store) {
        session.print(report(store.use(backups -> backups.list(volume))));
    }

    @Command(
            name = "restore",
            description = "Writes a backup to a new volume, or over one that exists.")
    void restore(
            @Parameters(
                            paramLabel = "VOLUME[@NAME]",
                            description = "The backup; without a name the newest of the volume.")
                    String what,
            @Option(
                            names = "--to",
                            paramLabel = "VOLUME",
                            description = "Else to one with the name of the saved volume.")
                    Optional<String> to,
            @Option(
                            names = "--overwrite",
                            description = "If the volume exists: what it holds is LOST.")
                    boolean overwrite,
            @Option(
                            names = "--mirrors",
                            defaultValue = "3",
                            paramLabel = "N",
                            description = "Of a new volume (${DEFAULT-VALUE}).")
                    int mirrors,
            @Option(
                            names = "--master-key",
                            paramLabel = "FILE",
                            description =
                                    "Encrypts a new volume, as 'volume create' does. One that was"
                                            + " encrypted needs it.")
                    Optional<Path> masterKey,
            @ArgGroup(exclusive = false, multiplicity = "1") Store store) {
        Optional<WrappedKey> key = NewKey.from(masterKey);
        BackupRun run = new BackupRun(session, progress);
        session.print(
                store.use(backups ->
                        run.restore(
                                backups,
                                find(backups, what),
                                to,
                                overwrite,
                                PolicyOptions.mirrors(mirrors).withKey(key))));
    }

    private static Backup find(Backups backups, String what) {
        Optional<SnapshotName> name = SnapshotName.of(what);
        return backups.find(
                name.map(SnapshotName::volume).orElse(what), name.map(SnapshotName::snapshot));
    }

    @Command(
            name = "verify",
            description = "Reads backups and checks every part; fails if one is damaged.")
    void verify(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "VOLUME[@NAME]",
                            description = "One backup, or all of a volume; else all there are.")
                    Optional<String> what,
            @ArgGroup(exclusive = false, multiplicity = "1") Store store) {
        List<Backups.Checked> checked =
                store.use(backups ->
                        backups.verify(
                                what.isPresent() && SnapshotName.of(what.get()).isPresent()
                                        ? List.of(find(backups, what.get()))
                                        : backups.list(what)));
        session.print(
                new BackupCheckReport(
                        checked.stream()
                                .map(c ->
                                        new BackupCheckReport.Checked(
                                                c.backup().volume(), c.backup().name(), c.damage()))
                                .toList()));
        long damaged = checked.stream().filter(c -> !c.damage().isEmpty()).count();
        if (damaged > 0) {
            throw new StorageException(
                    ErrorCode.CORRUPT, damaged + " of " + checked.size() + " backups are damaged");
        }
    }

    @Command(
            name = "prune",
            description = "Deletes old backups of a volume, and all that no other needs.")
    void prune(
            @Parameters(paramLabel = "VOLUME") String volume,
            @Option(
                            names = "--keep",
                            required = true,
                            paramLabel = "N",
                            description = "How many of the newest stay, at least 1.")
                    int keep,
            @ArgGroup(exclusive = false, multiplicity = "1") Store store) {
        if (keep < 1) {
            throw new StorageException(ErrorCode.INVALID, "--keep must be at least 1");
        }
        Backups.Pruned pruned = store.use(backups -> backups.prune(volume, keep));
        session.print(new BackupPruneReport(volume, pruned.deleted(), pruned.bytes()));
    }

    private static BackupsReport report(List<Backup> backups) {
        return new BackupsReport(
                backups.stream()
                        .map(b ->
                                new BackupsReport.Backup(
                                        b.volume(),
                                        b.name(),
                                        Instant.ofEpochMilli(b.atMillis()).toString(),
                                        b.size(),
                                        b.data(),
                                        b.sent()))
                        .toList());
    }
}
