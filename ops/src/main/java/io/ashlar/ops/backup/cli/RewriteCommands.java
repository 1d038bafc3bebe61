package io.ashlar.ops.backup.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.backup.BackupRestore;
import io.ashlar.ops.backup.RestoreOptions;
import io.ashlar.ops.backup.RestoreReport;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.cli.session.BackgroundCommand;
import io.ashlar.ops.cli.session.CopyProgress;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.volume.RewritesReport;
import io.ashlar.ops.volume.SnapshotRevert;
import io.ashlar.ops.volume.UndoOptions;
import io.ashlar.ops.volume.UndoReport;
import io.ashlar.ops.volume.VolumeRewrite;
import io.ashlar.ops.volume.image.ImageTransfer;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar rewrite}: the reverts, restores and imports that have not ended. */
@Command(
        name = "rewrite",
        addMethodSubcommands = false,
        description = "Lists, finishes and undoes interrupted reverts, restores and imports.")
public record RewriteCommands(Session session) {

    private static final String FORCE = "Stops an attempt that still runs, instead of refusing.";

    @Command(name = "list", description = "Lists the rewrites that run or were interrupted.")
    void list() {

        Answer.Rewrites all =
                session.ask(
                        new Query.ListRewrites(Optional.empty(), Optional.empty()),
                        Answer.Rewrites.class);
        session.print(
                RewritesReport.of(
                        session.names(all.rows().stream().map(RewriteRow::volume).toList()), all));
    }

    @LongRunning(until = "the volume has its new content", local = true)
    @Command(
            name = "finish",
            description = {
                "Finishes a volume's interrupted rewrite.",
                "A backup's store and key, or an image, must be at the same path as for the first attempt. Otherwise repeat the original command with the new paths."
            })
    void finish(
            @Parameters(paramLabel = "VOLUME") String name,
            @Option(names = "--force", description = FORCE) boolean force) {
        VolumeView view = session.volume(name);
        VolumeRewrite rewrite = new VolumeRewrite(session, view.volume(), session.warnings());
        RewriteRow row = rewrite.unfinished().orElseThrow(() -> VolumeRewrite.noRewrite(name));

        Report report =
                switch (row.source().kind()) {
                    case REVERT ->
                            new SnapshotRevert(
                                            session,
                                            CopyProgress.onTerminal(session, session.err()),
                                            session.warnings())
                                    .finish(rewrite, row, force);
                    case RESTORE ->
                            BackupRestore.finish(
                                    session,
                                    rewrite,
                                    row,
                                    BackupStoreAccess.of(row.source()),
                                    RestoreOptions.Caller.OPERATOR,
                                    force,
                                    session::progress,
                                    session.warnings());
                    case IMPORT ->
                            new ImageTransfer(view, session, session::progress)
                                    .finish(rewrite, row, force);
                };
        session.print(report);
        if (report instanceof RestoreReport restored) {
            restored.requireComplete();
        }
    }

    @LongRunning(until = "the volume has its previous content", local = true)
    @Command(
            name = "undo",
            description = {
                "Gives a volume the content that it had before its interrupted rewrite.",
                "A volume that a restore has created is deleted."
            })
    void undo(
            @Parameters(paramLabel = "VOLUME") String name,
            @Option(names = "--force", description = FORCE) boolean force,
            @Option(
                            names = "--skip-unreadable",
                            description =
                                    "Writes zeros where the previous content cannot be read, and lists those ranges. The exit code is 1 if there are any.")
                    boolean skipUnreadable) {
        VolumeRewrite rewrite = rewrite(name);
        rewrite.onUndoAccepted(BackgroundCommand::workBegins);
        UndoReport report = rewrite.undo(new UndoOptions(force, false, skipUnreadable));
        session.print(report);
        if (!report.skipped().isEmpty()) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "the listed ranges could not be read and are zeros now; the snapshot of the previous content is kept");
        }
    }

    @Command(
            name = "abandon",
            description =
                    "Ends a volume's rewrite without changing its content, which may be a mixture of old and new data.")
    void abandon(
            @Parameters(paramLabel = "VOLUME") String name,
            @Option(
                            names = "--accept-mixed-content",
                            required = true,
                            description =
                                    "Confirms that clients, snapshots and backups may use that content.")
                    boolean accepted,
            @Option(names = "--force", description = FORCE) boolean force) {
        if (!accepted) {
            throw new StorageException(ErrorCode.INVALID, "add --accept-mixed-content");
        }
        rewrite(name).abandon(force);
        session.print(new DoneReport("abandoned", name));
    }

    private VolumeRewrite rewrite(String name) {
        return new VolumeRewrite(session, session.volume(name).volume(), session.warnings());
    }
}
