package io.ashlar.ops.backup.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.ops.backup.BackupTransfer;
import io.ashlar.ops.backup.StoreCopyReport;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ashlar store copy}: copies backups to another store. */
@LongRunning(until = "the copies are verified", local = true)
@Command(
        name = "copy",
        description = "Copies the backups that another store lacks, and verifies them.")
public final class CopyCommand implements Runnable {

    private final Session session;

    @Parameters(
            index = "0",
            paramLabel = "SOURCE",
            description = "A store's name, location or recovery kit.")
    private String source = "";

    @Parameters(index = "1", paramLabel = "TARGET")
    private String target = "";

    @Parameters(index = "2..*", paramLabel = "VOLUME")
    private List<String> volumes = new ArrayList<>();

    @Option(
            names = "--source-key",
            paramLabel = "FILE",
            description = "The key of an unregistered source.")
    private Optional<Path> sourceKey = Optional.empty();

    @Option(
            names = "--target-key",
            paramLabel = "FILE",
            description = "The key of an unregistered target.")
    private Optional<Path> targetKey = Optional.empty();

    @Option(
            names = "--move-schedules",
            description = "Then moves all schedules and selectors to the target.")
    private boolean moveSchedules;

    @Spec private CommandSpec spec = CommandSpec.create();

    public CopyCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run() {
        if (moveSchedules && !volumes.isEmpty()) {
            throw new ParameterException(
                    spec.commandLine(), "--move-schedules needs all volumes, so name none");
        }
        StoreOptions to = StoreOptions.of(target, targetKey, spec);
        Optional<BackupStoreAccess> moveTo =
                moveSchedules
                        ? Optional.of(BackupStoreAccess.of(to.task(session, BackupTask.Keep.ALL)))
                        : Optional.empty();
        StoreCopyReport report =
                new BackupTransfer(
                                session,
                                StoreOptions.of(source, sourceKey, spec).access(session),
                                to.access(session),
                                session::progress,
                                session.warnings())
                        .run(volumes, moveTo);
        session.print(report);
        if (!report.failed().isEmpty()) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "the copy is incomplete: correct the causes, and repeat the command");
        }
    }
}
