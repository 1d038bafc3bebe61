package io.ashlar.metadata.catalog.query;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.OperationRule;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.StoredOperation;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Lists long operations, newest first. */
public final class OperationLists {

    private static final int MAX_OPERATIONS = 1000;

    /** Enough for all operations of one token. */
    private static final long MAX_RESULT_BYTES = 2 << 20;

    private static final Comparator<OperationRow> OLDEST_FIRST =
            Comparator.comparingLong(OperationRow::createdAtMillis).thenComparing(OperationRow::id);

    private final NavigableSet<OperationRow> newest = new TreeSet<>(OLDEST_FIRST);
    private final TablesView tables;
    private final long nowMillis;
    private long bytes;

    private OperationLists(TablesView tables, long nowMillis) {
        this.tables = tables;
        this.nowMillis = nowMillis;
    }

    public static Answer answer(TablesView tables, long nowMillis, Query.ListOperations q) {
        OperationLists list = new OperationLists(tables, nowMillis);
        if (q.id().isPresent()) {
            OperationRule.find(tables, q.id().get())
                    .map(StoredOperation::row)
                    .filter(row -> q.token() == 0 || q.token() == row.token())
                    .ifPresent(list::add);
        } else if (q.token() != 0) {
            OperationRule.of(tables, q.token()).forEach(list::add);
        } else {
            tables.table(Schema.OPERATIONS).scan((_, stored) -> list.add(stored.row()));
        }
        return new Answer.Operations(List.copyOf(list.newest.reversed()), false, nowMillis);
    }

    /** Whether a job's rewrite has finished, although its process could not report that. */
    private boolean hasFinishedSilently(OperationRow row) {
        return row.interrupted(nowMillis)
                && row.details().isPresent()
                && Set.of(OperationRow.REVERT, OperationRow.RESTORE).contains(row.kind())
                && tables.requests()
                        .get(row.id())
                        .flatMap(tables.volumes()::get)
                        .filter(volume ->
                                !volume.hasSource()
                                        && !volume.labels().containsKey(Labels.RESTORING))
                        .isPresent();
    }

    private void add(OperationRow stored) {
        if (OperationRule.isExpired(stored, nowMillis)) {
            return;
        }
        OperationRow row =
                hasFinishedSilently(stored)
                        ? stored.updated(
                                OperationRow.State.SUCCEEDED,
                                1,
                                "",
                                Optional.empty(),
                                stored.updatedAtMillis())
                        : stored;
        newest.add(row);
        bytes += Utf8.length(row.result());
        while (newest.size() > MAX_OPERATIONS || bytes > MAX_RESULT_BYTES) {
            bytes -= Utf8.length(newest.removeFirst().result());
        }
    }
}
