package io.ashlar.metadata.catalog.history;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TableView;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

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
            tables.put(Schema.OLDER_NEWS, slot, row);
            tables.put(Schema.OLDER_NEWS_SLOT, NEXT, (slot + 1) % MAX_ROWS);
        }
    }

    private static boolean isImportant(NewsRow row) {
        return row.volume().isEmpty()
                || row.kind() == NewsKind.WRITES_LOST
                || row.kind() == NewsKind.OVERRIDDEN;
    }

    /** Answers with the first {@code count} events whose number is at least {@code from}. */
    public static Answer page(TablesView tables, long from, int count) {
        TableView<Long, NewsRow> ring = tables.table(Schema.OLDER_NEWS);
        long next = tables.table(Schema.OLDER_NEWS_SLOT).get(NEXT).orElse(0L);
        // The numbers ascend from the oldest slot, which is the next one once the ring is full.
        long low = ring.get(next).isPresent() ? next - MAX_ROWS : 0;
        LongFunction<NewsRow> at = slot -> ring.require((slot + MAX_ROWS) % MAX_ROWS);
        for (long high = next; low < high; ) {
            long middle = low + (high - low) / 2;
            if (at.apply(middle).number() < from) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return new Answer.News(
                LongStream.range(low, Math.min(next, low + count)).mapToObj(at).toList(),
                tables.newsRange().first());
    }
}
