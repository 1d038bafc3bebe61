package io.ashlar.metadata.catalog.history;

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
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Builds the cluster events of selectors. Each supplier is called after its event was applied. A
 * new derived schedule records no event, because one selector can create thousands.
 */
public final class SelectorClusterEvents {

    private SelectorClusterEvents() {}

    public static Supplier<List<NewsRow>> set(Event.SelectorSet e, long atMillis) {
        return () ->
                List.of(
                        row(
                                NewsKind.SELECTOR_SET,
                                "",
                                new SelectorRow(0, e.labels(), e.settings()),
                                atMillis));
    }

    public static Supplier<List<NewsRow>> removed(
            TablesView tables, Event.SelectorRemoved e, long atMillis) {
        Optional<SelectorRow> before = tables.table(Schema.SELECTORS).get(e.id());
        return () ->
                before
                        .map(selector -> row(NewsKind.SELECTOR_REMOVED, "", selector, atMillis))
                        .stream()
                        .toList();
    }

    /** Records each volume that no longer matches a selector which still exists. */
    public static Supplier<List<NewsRow>> applied(
            TablesView tables, Event.SelectorsApplied e, long atMillis) {
        Map<VolumeId, List<Long>> before = new LinkedHashMap<>();
        e.changes()
                .forEach(change -> before.put(change.volume(), selectors(tables, change.volume())));
        return () -> {
            List<NewsRow> rows = new ArrayList<>();
            before.forEach((volume, old) -> {
                List<Long> now = selectors(tables, volume);
                old.stream()
                        .filter(id -> !now.contains(id))
                        .flatMap(id -> tables.table(Schema.SELECTORS).get(id).stream())
                        .forEach(selector ->
                                rows.add(
                                        row(
                                                NewsKind.SELECTOR_UNMATCHED,
                                                Views.name(tables, volume),
                                                selector,
                                                atMillis)));
            });
            return rows;
        };
    }

    private static List<Long> selectors(TablesView tables, VolumeId volume) {
        return SelectorRule.assignments(tables, volume).stream()
                .flatMap(row -> row.selectors().stream())
                .toList();
    }

    private static NewsRow row(NewsKind kind, String volume, SelectorRow selector, long atMillis) {
        return new NewsRow(
                0, atMillis, kind, volume, "", selector.text(), 0, selector.settings().purpose());
    }
}
