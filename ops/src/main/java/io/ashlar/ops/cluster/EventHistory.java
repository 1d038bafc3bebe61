package io.ashlar.ops.cluster;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.NewsRow;
import java.util.List;
import java.util.stream.Stream;

/** Reads cluster events, including the important ones that the event log itself has dropped. */
public final class EventHistory {
    private EventHistory() {}

    /** Returns the first {@code count} events whose number is at least {@code from}. */
    public static Answer.News read(MetadataClient metadata, long from, int count) {
        Answer.News recent = metadata.ask(new Query.ReadNews(from, count), Answer.News.class);
        long first = recent.next() - recent.rows().size();
        if (first <= from || recent.rows().isEmpty()) {
            return recent;
        }
        List<NewsRow> older =
                metadata.ask(new Query.ReadOlderNewsPage(from, count), Answer.News.class).rows();
        List<NewsRow> rows =
                Stream.concat(
                                older.stream()
                                        .filter(row ->
                                                row.number() >= from && row.number() < first),
                                recent.rows().stream())
                        .limit(count)
                        .toList();
        return new Answer.News(rows, rows.getLast().number() + 1);
    }
}
