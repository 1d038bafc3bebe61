package io.ashlar.metadata.catalog.health;

import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Remedy.Action;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/** Describes the rewrites that wait for an operator. */
final class InterruptedRewrites {

    private InterruptedRewrites() {}

    /** Finds none until a new leader has read its clock. */
    static List<Problem> find(TablesView tables, LeaderView leader) {
        return tables.rewrites().rows().stream()
                .filter(row -> leader.nowMillis() != 0 && !row.running(leader.nowMillis()))
                .map(row -> describe(Views.name(tables, row.volume()), row))
                .toList();
    }

    private static Problem describe(String volume, RewriteRow row) {
        return ProblemKind.REWRITE_INTERRUPTED.of(
                volume,
                Advice.of(
                        "volume '%s' cannot be used, because its %s was interrupted: run %s or %s",
                        volume,
                        row.source().description(),
                        Action.FINISH_REWRITE.on(volume),
                        Action.UNDO_REWRITE.on(volume)));
    }
}
