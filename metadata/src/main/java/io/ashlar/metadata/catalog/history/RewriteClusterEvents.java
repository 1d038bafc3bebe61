package io.ashlar.metadata.catalog.history;

import static io.ashlar.metadata.catalog.history.ClusterEvents.known;
import static io.ashlar.metadata.catalog.history.ClusterEvents.row;

import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * Builds the cluster events of rewrites, from the tables before their events are applied. A rewrite
 * that never writes has none.
 */
public final class RewriteClusterEvents {

    private RewriteClusterEvents() {}

    public static Supplier<List<NewsRow>> updated(TablesView tables, Event.RewriteUpdated e) {
        return known(
                tables.rewrites()
                        .get(e.volume())
                        .filter(row -> !row.progress().mixed() && e.progress().mixed())
                        .map(row -> event(tables, row, NewsKind.REWRITE_STARTED, "")));
    }

    public static Supplier<List<NewsRow>> ended(TablesView tables, Event.RewriteEnded e) {
        String how = e.end().name().toLowerCase(Locale.ROOT);
        return known(
                tables.rewrites()
                        .get(e.volume())
                        .filter(row -> row.progress().mixed())
                        .map(row -> event(tables, row, NewsKind.REWRITE_ENDED, how)));
    }

    private static NewsRow event(
            TablesView tables, RewriteRow rewrite, NewsKind kind, String other) {
        return row(
                kind,
                Views.name(tables, rewrite.volume()),
                "",
                other,
                0,
                rewrite.source().description());
    }
}
