package io.ashlar.metadata.catalog.health;

import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/** Describes the receivers of notifications that cannot be reached. */
final class ReceiverProblems {

    private ReceiverProblems() {}

    static List<Problem> find(TablesView tables) {
        return tables.table(Schema.RECEIVERS).rows().stream()
                .filter(row -> !row.delivery().failure().isEmpty())
                .map(row ->
                        ProblemKind.RECEIVER_FAILING.of(
                                row.name(),
                                "notifications do not reach receiver '%s' (%s): repair it, and run 'ashlar notify test %s'"
                                        .formatted(
                                                row.name(), row.delivery().failure(), row.name())))
                .toList();
    }
}
