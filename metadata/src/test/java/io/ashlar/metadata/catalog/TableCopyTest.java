package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.exportRows;
import static io.ashlar.metadata.catalog.Cluster.importRows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.Seeds;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.Usage;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TableView;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Tables can be rebuilt from the list of their rows, but only from a complete list. */
class TableCopyTest {

    private static <K, V> Map<K, V> rows(TableView<K, V> table) {
        Map<K, V> rows = new LinkedHashMap<>();
        table.scan(rows::put);
        return rows;
    }

    /** An empty device has a row if it ever had a mirror. */
    private static Map<DeviceId, Usage> used(TablesView tables) {
        Map<DeviceId, Usage> rows = rows(tables.usage());
        rows.values().removeIf(Usage.NONE::equals);
        return rows;
    }

    @ParameterizedTest
    @Seeds({61, 62, 63, 64})
    void whatFollowsFromTheRowsIsMadeAnew(long seed) {
        MemoryTables tables = new MemoryTables();
        Drawn.run(tables, seed, 2500);
        assertTrue(tables.extents().rows().size() > 5, "too little to say anything");

        MemoryTables made = importRows(exportRows(tables));

        assertEquals(exportRows(tables), exportRows(made));
        assertEquals(rows(tables.names()), rows(made.names()));
        assertEquals(rows(tables.placed()), rows(made.placed()));
        assertEquals(rows(tables.table(Schema.HELD)), rows(made.table(Schema.HELD)));
        assertEquals(rows(tables.unsettled()), rows(made.unsettled()));
        assertEquals(rows(tables.table(Schema.CLONES)), rows(made.table(Schema.CLONES)));
        assertEquals(rows(tables.table(Schema.PLANNED)), rows(made.table(Schema.PLANNED)));
        assertEquals(used(tables), used(made));
        assertEquals(tables.tally().volumes(), made.tally().volumes());
    }

    @Test
    void aMissingReferencedRowIsDetected() {
        MemoryTables tables = new MemoryTables();
        Drawn.run(tables, 65, 600);
        List<TableRow> all = exportRows(tables);
        int missed = 0;
        for (TableRow row : all) {
            boolean needed =
                    row instanceof TableRow.Cluster
                            || row instanceof TableRow.Volume
                            || row instanceof TableRow.Extent
                            || row instanceof TableRow.Mirror;
            if (needed) {
                List<TableRow> rest = new ArrayList<>(all);
                rest.remove(row);
                StorageException e = assertThrows(StorageException.class, () -> importRows(rest));
                assertEquals(ErrorCode.INVALID, e.code(), row.toString());
                missed++;
            }
        }
        assertTrue(missed > 10, "too few rows: " + missed);
    }

    @Test
    void aRowThatComesTwiceIsRefused() {
        MemoryTables tables = new MemoryTables();
        Drawn.run(tables, 66, 2500);
        List<TableRow> all = exportRows(tables);
        for (TableRow row : List.copyOf(all)) {
            if (!(row instanceof TableRow.Cluster)) {
                List<TableRow> more = new ArrayList<>(all);
                more.add(row);
                assertThrows(StorageException.class, () -> importRows(more), row.toString());
            }
        }
    }
}
