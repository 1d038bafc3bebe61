package io.ashlar.metadata.catalog.history;

import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Builds the rows of cluster events. {@code Chronicle} gives each its number and its time. */
public final class ClusterEvents {
    private ClusterEvents() {}

    /** {@link NewsKind} lists the fields that each kind uses. */
    public static NewsRow row(
            NewsKind kind, String volume, String server, String other, long count, String text) {
        return new NewsRow(0, 0, kind, volume, server, other, count, text);
    }

    public static NewsRow ofDevice(NewsKind kind, DeviceRow device, long count, String text) {
        return row(kind, "", device.server().name(), device.path(), count, text);
    }

    /** Records a row, if there is one, that was built before the event is applied. */
    public static Supplier<List<NewsRow>> known(Optional<NewsRow> row) {
        return () -> row.stream().toList();
    }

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
