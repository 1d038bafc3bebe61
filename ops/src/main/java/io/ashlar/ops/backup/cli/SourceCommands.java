package io.ashlar.ops.backup.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.ops.backup.LiveImport;
import io.ashlar.ops.backup.SourcesReport;
import io.ashlar.ops.backup.VolumeSources;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.report.DoneReport;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar source}: the backups and NBD exports from which volumes still read. */
@Command(
        name = "source",
        addMethodSubcommands = false,
        description = "Shows and changes the sources of instant restores and live imports.")
public final class SourceCommands {

    private final Session session;
    private final VolumeSources sources;

    public SourceCommands(Session session) {
        this.session = session;
        this.sources = new VolumeSources(session);
    }

    @Command(
            name = "list",
            description =
                    "Lists the volumes that depend on a backup or an NBD export, with their progress.")
    void list() {
        session.print(SourcesReport.of(VolumeSources.list(session)));
    }

    @LongRunning(until = "the volume no longer needs its source")
    @Command(
            name = "wait",
            description =
                    "Waits until a volume has copied all data of its source. It fails if data was skipped or abandoned.")
    void await(@Parameters(paramLabel = "VOLUME") String name) {
        sources.awaitCopy(name, session.newWait(), session.progress());
        session.print(new DoneReport("copied", name));
    }

    @Command(
            name = "move",
            description =
                    "Makes a copy continue from another NBD address or store, which must have the same content.")
    void move(
            @Parameters(paramLabel = "VOLUME") String name,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "ADDRESS",
                            description = "The new NBD address of a live import.")
                    Optional<String> address,
            @Mixin StoreOptions store) {
        SourceStatus source = sources.require(name);
        if (address.isPresent() != (source.row().source().kind() == RewriteSource.Kind.IMPORT)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "a live import needs an NBD address, and an instant restore needs a store");
        }
        address.ifPresentOrElse(
                next -> new LiveImport(session, session.warnings()).move(source, next),
                () -> sources.moveToStore(source, store.access(session), session.warnings()));
        session.print(new DoneReport("moved", name));
    }

    @Command(
            name = "skip-unreadable",
            description =
                    "Makes the damaged blocks of an instant restore's backup read as zeros, so that the copy can end. 'source wait' and 'status' then list them.")
    void skipUnreadable(@Parameters(paramLabel = "VOLUME") String name) {
        sources.skipUnreadable(sources.require(name));
        session.print(new DoneReport("skipping the damaged blocks of", name));
    }

    @Command(
            name = "abandon",
            description =
                    "Ends a volume's dependency on a source that is lost. All data that it has not copied becomes zeros.")
    void abandon(
            @Parameters(paramLabel = "VOLUME") String name,
            @Option(
                            names = "--accept-zeros",
                            required = true,
                            description = "Confirms that this data is given up.")
                    boolean accepted) {
        if (!accepted) {
            throw new StorageException(ErrorCode.INVALID, "add --accept-zeros");
        }
        sources.abandon(name, session.warnings());
        session.print(new DoneReport("abandoned", name));
    }
}
