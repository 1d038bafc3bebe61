package io.ashlar.metadata.catalog.apply;

import io.ashlar.metadata.catalog.rules.HistoryRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.HistoryPeriod;
import io.ashlar.metadata.model.HistoryRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;

/** Applies the event that records the load. */
final class HistoryChanges {

    private HistoryChanges() {}

    static Outcome recorded(Tables tables, Event.LoadRecorded e) {
        if (HistoryRule.isRecorded(tables, e.row())) {
            return new Outcome.Stale("this interval is recorded");
        }
        long millis = e.row().startMillis();
        for (HistoryPeriod period : HistoryPeriod.values()) {
            HistoryRow sum =
                    HistoryRule.row(tables, period, millis)
                            .map(earlier -> earlier.plus(e.row()))
                            .orElseGet(() -> e.row().at(period.start(millis)));
            tables.put(Schema.HISTORY, period.key(millis), sum);
        }
        return Outcome.DONE;
    }
}
