package io.ashlar.metadata.catalog.history;

import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Builds the cluster events of API tokens. Each supplier is called after its event was applied. */
public final class TokenClusterEvents {

    private TokenClusterEvents() {}

    public static Supplier<List<NewsRow>> created(Event.TokenCreated e, long atMillis) {
        TokenRow token = e.token();
        return () ->
                List.of(
                        new NewsRow(
                                0,
                                atMillis,
                                NewsKind.TOKEN_CREATED,
                                "",
                                "",
                                "",
                                token.expiresAtMillis(),
                                token.name()));
    }

    public static Supplier<List<NewsRow>> revoked(
            TablesView tables, Event.TokenRevoked e, long atMillis) {
        String name = tables.tokens().get(e.token()).map(TokenRow::name).orElse("");
        return () -> List.of(new NewsRow(0, atMillis, NewsKind.TOKEN_REVOKED, "", "", "", 0, name));
    }

    /**
     * Names the token in exactly one event: in the change's own if that has a free field, and
     * otherwise in an additional one. The change's own events stay, because scripts watch for their
     * kinds.
     */
    public static Supplier<List<NewsRow>> delegated(
            TablesView tables, Event.Delegated e, Supplier<List<NewsRow>> change, long atMillis) {
        return () -> {
            if (e.text().isEmpty()) {
                return change.get();
            }
            String token = tables.tokens().require(e.token()).name();
            List<NewsRow> rows = new ArrayList<>(change.get());
            if (rows.size() == 1 && rows.getFirst().kind().namesToken()) {
                NewsRow own = rows.getFirst();
                return List.of(
                        new NewsRow(
                                0,
                                atMillis,
                                own.kind(),
                                own.volume(),
                                own.server(),
                                token,
                                own.count(),
                                own.text()));
            }
            rows.add(
                    new NewsRow(
                            0, atMillis, NewsKind.API_REQUEST, e.volume(), "", token, 0, e.text()));
            return rows;
        };
    }
}
