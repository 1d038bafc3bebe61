package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TableSpec;
import io.ashlar.metadata.table.TableView;
import io.ashlar.metadata.table.TablesView;
import java.util.LinkedHashMap;
import java.util.Map;

/** Compares tables row by row, in order. */
public final class Same {

    private Same() {}

    public static void assertSame(TablesView expected, TablesView actual) {
        for (TableSpec<?, ?> spec : Schema.tables()) {
            assertEquals(rows(expected.table(spec)), rows(actual.table(spec)), spec.name());
        }
    }

    /** Formats the rows as text, so that the comparison includes their order. */
    private static <K, V> String rows(TableView<K, V> table) {
        Map<K, V> rows = new LinkedHashMap<>();
        table.scan(rows::put);
        return rows.toString();
    }
}
