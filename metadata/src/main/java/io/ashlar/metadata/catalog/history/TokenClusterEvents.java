package io.ashlar.metadata.catalog.history;

import static io.ashlar.metadata.catalog.history.ClusterEvents.row;

import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Builds the cluster events of the changes that API tokens make. */
public final class TokenClusterEvents {

    private TokenClusterEvents() {}

    /**
     * Names the token in exactly one event: in the change's own if that has a free field, and
     * otherwise in an additional one. The change's own events stay, because scripts watch for their
     * kinds.
     */
    public static Supplier<List<NewsRow>> delegated(
            TablesView tables, Event.Delegated e, Supplier<List<NewsRow>> change) {
        return () -> {
            if (e.text().isEmpty()) {
                return change.get();
            }
            String token = tables.tokens().require(e.token()).name();
            List<NewsRow> rows = new ArrayList<>(change.get());
            if (rows.size() == 1 && rows.getFirst().kind().namesToken()) {
                NewsRow own = rows.getFirst();
                return List.of(
                        row(
                                own.kind(),
                                own.volume(),
                                own.server(),
                                token,
                                own.count(),
                                own.text()));
            }
            rows.add(row(NewsKind.API_REQUEST, e.volume(), "", token, 0, e.text()));
            return rows;
        };
    }
}
