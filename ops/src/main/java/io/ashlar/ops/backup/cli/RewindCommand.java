package io.ashlar.ops.backup.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.backup.RewindReport;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.Rewind;
import io.ashlar.ops.cli.session.BackgroundCommand;
import io.ashlar.ops.cli.session.Confirmation;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code ashlar store rewind}: recovers a store from the earlier versions in its bucket. */
@LongRunning(until = "the versions are current", local = true)
@Command(name = "rewind", description = "Returns a versioned bucket to the time of --as-of.")
public final class RewindCommand implements Runnable {
    private final Session session;
    private final Confirmation confirmation;

    @Option(names = "--yes", description = "Does not ask for confirmation.")
    private boolean yes;

    @Mixin private StoreOptions store = new StoreOptions();

    public RewindCommand(Session session, Confirmation confirmation) {
        this.session = session;
        this.confirmation = confirmation;
    }

    @Override
    public void run() {
        Instant time = store.requiredTime();
        session.print(
                store.access(session).use(session, session.warnings(), view -> rewind(view, time)));
    }

    private RewindReport rewind(Backups view, Instant time) {
        int backups =
                view.listLabelled(
                                Optional.empty(),
                                (_, problem) -> session.warnings().accept(problem))
                        .size();
        if (backups == 0) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "the store had no readable backup at %s, so nothing was changed: try other times with 'ashlar backup list --as-of TIME'"
                            .formatted(time));
        }
        Rewind rewind = view.planRewind();
        String question =
                "Return the store to its %s backups of %s, and remove %s later ones, even if a restore reads them?"
                        .formatted(backups, time, rewind.laterBackups().size());
        if (!yes && !confirmation.confirm(question)) {
            throw new StorageException(
                    ErrorCode.INVALID, "nothing was changed: the answer was not yes");
        }
        view.record("store.rewind", time.toString(), "removed=" + rewind.laterBackups().size());
        BackgroundCommand.workBegins();
        rewind.run();
        return new RewindReport(
                time.toString(), backups, rewind.recoveredObjects(), rewind.laterBackups());
    }
}
