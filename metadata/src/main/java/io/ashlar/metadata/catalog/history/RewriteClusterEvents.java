package io.ashlar.metadata.catalog.history;

import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Builds the cluster events of rewrites, from the tables before their events are applied. A rewrite
 * that never writes has none.
 */
public final class RewriteClusterEvents {

    private RewriteClusterEvents() {}

    public static Supplier<List<NewsRow>> updated(
            TablesView tables, Event.RewriteUpdated e, long atMillis) {
        return news(
                tables,
                tables.rewrites()
                        .get(e.volume())
                        .filter(row -> !row.progress().mixed() && e.progress().mixed()),
                NewsKind.REWRITE_STARTED,
                "",
                atMillis);
    }

    public static Supplier<List<NewsRow>> ended(
            TablesView tables, Event.RewriteEnded e, long atMillis) {
        return news(
                tables,
                tables.rewrites().get(e.volume()).filter(row -> row.progress().mixed()),
                NewsKind.REWRITE_ENDED,
                e.end().name().toLowerCase(Locale.ROOT),
                atMillis);
    }

    private static Supplier<List<NewsRow>> news(
            TablesView tables,
            Optional<RewriteRow> rewrite,
            NewsKind kind,
            String other,
            long atMillis) {
        List<NewsRow> news =
                rewrite
                        .map(row ->
                                new NewsRow(
                                        0,
                                        atMillis,
                                        kind,
                                        Views.name(tables, row.volume()),
                                        "",
                                        other,
                                        0,
                                        row.source().description()))
                        .stream()
                        .toList();
        return () -> news;
    }
}
