package io.ashlar.metadata.catalog.query;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.ScheduleCounts;
import io.ashlar.metadata.catalog.rules.SelectorQueue;
import io.ashlar.metadata.model.Assignment;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.SelectorStatus;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.stream.Stream;

/** Lists the selectors. */
public final class SelectorLists {

    private SelectorLists() {}

    public static Answer answer(TablesView tables, Query.ListSelectors q) {
        return new Answer.Selectors(
                tables.table(Schema.SELECTORS).rows().stream()
                        .map(row -> status(tables, row))
                        .toList(),
                q.assignments() ? tables.table(Schema.SELECTED).rows() : List.of(),
                SelectorQueue.hasWork(tables));
    }

    private static SelectorStatus status(TablesView tables, SelectorRow row) {
        return new SelectorStatus(
                row,
                count(tables, row, Assignment.State.SCHEDULED),
                count(tables, row, Assignment.State.OWN),
                count(tables, row, Assignment.State.REWRITING),
                Stream.of(Assignment.State.values())
                        .filter(Assignment.State::blocked)
                        .mapToLong(state -> count(tables, row, state))
                        .sum(),
                ScheduleCounts.get(tables, ScheduleCounts.failing(row.id())));
    }

    private static long count(TablesView tables, SelectorRow row, Assignment.State state) {
        return ScheduleCounts.get(tables, ScheduleCounts.inState(row.id(), state));
    }
}
