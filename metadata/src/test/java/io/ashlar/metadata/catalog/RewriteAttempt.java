package io.ashlar.metadata.catalog;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/** Sends the commands of one attempt at a rewrite, as the process that makes it would. */
final class RewriteAttempt {

    static final String PREVIOUS = "until-rewrite";
    static final RewriteSource BACKUP =
            new RewriteSource(RewriteSource.Kind.RESTORE, "db@monday", "1", 0, "/store", "", false);

    final UUID id = UUID.randomUUID();
    private final TablesView tables;
    private final VolumeId volume;
    private long version;

    RewriteAttempt(TablesView tables, VolumeId volume) {
        this.tables = tables;
        this.volume = volume;
    }

    Command start(RewriteSource source, boolean force) {
        return start(source, force, row -> row);
    }

    /** Starts to restore {@link #BACKUP} to a volume that was never published. */
    Command startRestore(String previous, RewriteProgress.Undo undo) {
        RewriteRow row = RewriteRow.of(volume, id, BACKUP, previous, undo, id, "a test");
        return new Command.StartRewrite(row, 0, false);
    }

    /** Starts an attempt that knows that another source has written. */
    Command replace(RewriteSource source) {
        return start(source, false, RewriteRow::replacing);
    }

    private Command start(RewriteSource source, boolean force, UnaryOperator<RewriteRow> change) {
        return new Command.StartRewrite(
                change.apply(
                        RewriteRow.of(
                                volume,
                                id,
                                source,
                                PREVIOUS,
                                RewriteProgress.Undo.SNAPSHOT,
                                id,
                                "a test")),
                tables.volumes().get(volume).orElseThrow().publications().changes(),
                force);
    }

    /** Reserves this much in the first extent, of which {@code written} is used. */
    Command update(RewriteProgress.Phase phase, long reserved, long written, String failure) {
        return new Command.UpdateRewrite(
                volume,
                id,
                new RewriteProgress(
                        ++version,
                        phase,
                        RewriteProgress.Undo.SNAPSHOT,
                        List.of(reserved),
                        List.of(written),
                        failure,
                        Optional.empty()),
                List.of(reserved - written));
    }

    Command write() {
        return update(RewriteProgress.Phase.WRITING, 0, 0, "");
    }

    Command end(RewriteRow.End end) {
        return new Command.EndRewrite(volume, id, end);
    }
}
