package io.ashlar.metadata.catalog.rules;

import io.ashlar.metadata.model.HistoryPeriod;
import io.ashlar.metadata.model.HistoryRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;

/** Finds the rows of the load's history. The rings also hold rows from earlier rounds. */
public final class HistoryRule {

    private HistoryRule() {}

    /** Returns the row of the interval that contains a time. */
    public static Optional<HistoryRow> row(TablesView tables, HistoryPeriod period, long millis) {
        return tables.table(Schema.HISTORY)
                .get(period.key(millis))
                .filter(row -> row.startMillis() == period.start(millis));
    }

    public static boolean isRecorded(TablesView tables, HistoryRow row) {
        return row(tables, HistoryPeriod.DAY, row.startMillis()).isPresent();
    }
}
