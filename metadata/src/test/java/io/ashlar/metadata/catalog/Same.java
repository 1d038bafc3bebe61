package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.table.TableView;
import io.ashlar.metadata.table.TablesView;
import java.util.LinkedHashMap;
import java.util.Map;

/** Compares tables row by row, in order. */
public final class Same {

    private Same() {}

    public static void assertSame(TablesView expected, TablesView actual) {
        assertEquals(rows(expected.volumes()), rows(actual.volumes()));
        assertEquals(rows(expected.names()), rows(actual.names()));
        assertEquals(rows(expected.requests()), rows(actual.requests()));
        assertEquals(rows(expected.extents()), rows(actual.extents()));
        assertEquals(rows(expected.locations()), rows(actual.locations()));
        assertEquals(rows(expected.servers()), rows(actual.servers()));
        assertEquals(rows(expected.devices()), rows(actual.devices()));
        assertEquals(rows(expected.usage()), rows(actual.usage()));
        assertEquals(rows(expected.placed()), rows(actual.placed()));
        assertEquals(rows(expected.held()), rows(actual.held()));
        assertEquals(rows(expected.unsettled()), rows(actual.unsettled()));
        assertEquals(rows(expected.heirs()), rows(actual.heirs()));
        assertEquals(rows(expected.published()), rows(actual.published()));
        assertEquals(rows(expected.snapshots()), rows(actual.snapshots()));
        assertEquals(rows(expected.planned()), rows(actual.planned()));
        assertEquals(rows(expected.ended()), rows(actual.ended()));
        assertEquals(rows(expected.schedules()), rows(actual.schedules()));
        assertEquals(rows(expected.jobs()), rows(actual.jobs()));
        assertEquals(rows(expected.runners()), rows(actual.runners()));
        assertEquals(rows(expected.backups()), rows(actual.backups()));
        assertEquals(rows(expected.formerNames()), rows(actual.formerNames()));
        assertEquals(rows(expected.tokens()), rows(actual.tokens()));
        assertEquals(rows(expected.prefixUsage()), rows(actual.prefixUsage()));
        assertEquals(rows(expected.receipts()), rows(actual.receipts()));
        assertEquals(rows(expected.receiptOrder()), rows(actual.receiptOrder()));
        assertEquals(rows(expected.receiptRanges()), rows(actual.receiptRanges()));
        assertEquals(rows(expected.operations()), rows(actual.operations()));
        assertEquals(rows(expected.operationOwners()), rows(actual.operationOwners()));
        assertEquals(rows(expected.rewrites()), rows(actual.rewrites()));
        assertEquals(rows(expected.holds()), rows(actual.holds()));
        assertEquals(rows(expected.rewriteChanges()), rows(actual.rewriteChanges()));
        assertEquals(rows(expected.news()), rows(actual.news()));
        assertEquals(expected.newsRange(), actual.newsRange());
        assertEquals(expected.tally(), actual.tally());
        assertEquals(expected.cluster(), actual.cluster());
    }

    /** Formats the rows as text, so that the comparison includes their order. */
    private static <K, V> String rows(TableView<K, V> table) {
        Map<K, V> rows = new LinkedHashMap<>();
        table.scan(rows::put);
        return rows.toString();
    }
}
