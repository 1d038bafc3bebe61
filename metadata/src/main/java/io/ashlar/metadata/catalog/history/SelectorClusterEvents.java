package io.ashlar.metadata.catalog.history;

import static io.ashlar.metadata.catalog.history.ClusterEvents.known;
import static io.ashlar.metadata.catalog.history.ClusterEvents.row;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.catalog.rules.SelectorRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Builds the cluster events of selectors. Each supplier is called after its event was applied. A
 * new derived schedule records no event, because one selector can create thousands.
 */
public final class SelectorClusterEvents {

    private SelectorClusterEvents() {}

    public static Supplier<List<NewsRow>> set(Event.SelectorSet e) {
        return () ->
                List.of(
                        event(
                                NewsKind.SELECTOR_SET,
                                "",
                                new SelectorRow(0, e.labels(), e.settings())));
    }

    public static Supplier<List<NewsRow>> removed(TablesView tables, Event.SelectorRemoved e) {
        return known(
                tables.table(Schema.SELECTORS)
                        .get(e.id())
                        .map(selector -> event(NewsKind.SELECTOR_REMOVED, "", selector)));
    }

    /** Records each volume that no longer matches a selector which still exists. */
    public static Supplier<List<NewsRow>> applied(TablesView tables, Event.SelectorsApplied e) {
        Map<VolumeId, List<Long>> before = new LinkedHashMap<>();
        e.changes()
                .forEach(change -> before.put(change.volume(), selectors(tables, change.volume())));
        return () -> {
            List<NewsRow> rows = new ArrayList<>();
            for (Map.Entry<VolumeId, List<Long>> entry : before.entrySet()) {
                List<Long> now = selectors(tables, entry.getKey());
                String volume = Views.name(tables, entry.getKey());
                entry.getValue().stream()
                        .filter(id -> !now.contains(id))
                        .flatMap(id -> tables.table(Schema.SELECTORS).get(id).stream())
                        .map(selector -> event(NewsKind.SELECTOR_UNMATCHED, volume, selector))
                        .forEach(rows::add);
            }
            return rows;
        };
    }

    private static List<Long> selectors(TablesView tables, VolumeId volume) {
        return SelectorRule.assignments(tables, volume).stream()
                .flatMap(row -> row.selectors().stream())
                .toList();
    }

    private static NewsRow event(NewsKind kind, String volume, SelectorRow selector) {
        return row(kind, volume, "", selector.text(), 0, selector.settings().purpose());
    }
}
