package io.ashlar.metadata.catalog.history;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;

/**
 * Keeps the events of servers, devices, tokens and lost writes after the event log has dropped
 * them, so that a busy tenant cannot erase the cluster's history. A peer lacks those that were
 * dropped while it ran an earlier version. No change to any other table may therefore depend on
 * these rows.
 */
public final class OlderClusterEvents {
    static final int MAX_ROWS = 2000;
    private static final String NEXT = "next";

    private OlderClusterEvents() {}

    public static void keepIfImportant(Tables tables, NewsRow row) {
        if (isImportant(row)) {
            long slot = tables.table(Schema.OLDER_NEWS_SLOT).get(NEXT).orElse(0L);
            tables.table(Schema.OLDER_NEWS).put(slot, row);
            tables.table(Schema.OLDER_NEWS_SLOT).put(NEXT, (slot + 1) % MAX_ROWS);
        }
    }

    private static boolean isImportant(NewsRow row) {
        return row.volume().isEmpty()
                || row.kind() == NewsKind.WRITES_LOST
                || row.kind() == NewsKind.OVERRIDDEN;
    }

    public static Answer answer(TablesView tables) {
        return new Answer.News(
                tables.table(Schema.OLDER_NEWS).rows().stream()
                        .sorted(Comparator.comparingLong(NewsRow::number))
                        .toList(),
                tables.newsRange().first());
    }
}
