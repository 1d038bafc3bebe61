package io.ashlar.metadata.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.metadata.catalog.Same;
import io.ashlar.metadata.codec.Samples;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TableSpec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the stored tables against {@code golden/1/tables.hex}. Each line has a column family, a
 * key and a row, as written by the first version that had the table.
 */
class StoredBytesTest {

    @Test
    void everyTableKeepsItsBytes(@TempDir Path directory) throws IOException {
        MemoryTables memory = new MemoryTables();
        Samples.fill(memory);
        for (TableSpec<?, ?> spec : Schema.tables()) {
            assertFalse(memory.table(spec).rows().isEmpty(), "no sample for " + spec.name());
        }
        Path checkpoint = directory.resolve("checkpoint");
        try (Store store = Store.open(directory.resolve("live"))) {
            store.apply(
                    new Applied(1, 2),
                    tables -> {
                        Samples.fill(tables);
                        return tables;
                    });
            store.read(view -> {
                Same.assertSame(memory, view);
                return view;
            });
            store.checkpoint(checkpoint);
        }
        try (InputStream file =
                Objects.requireNonNull(getClass().getResourceAsStream("/golden/1/tables.hex"))) {
            assertEquals(
                    new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().toList(),
                    dump(checkpoint));
        }
    }

    private static List<String> dump(Path directory) {
        HexFormat hex = HexFormat.of();
        List<String> lines = new ArrayList<>();
        try (Database database = Database.open(directory);
                SnapshotBytes bytes = new SnapshotBytes(database)) {
            for (int i = 0; i <= Column.FAMILIES.size(); i++) {
                String family =
                        i == Database.DEFAULT ? "default" : Column.FAMILIES.get(i - 1).name();
                bytes.scan(
                        i,
                        new byte[0],
                        Optional.empty(),
                        (key, row) ->
                                lines.add(
                                        family
                                                + " "
                                                + hex.formatHex(key)
                                                + " "
                                                + hex.formatHex(row)));
            }
        }
        return lines;
    }
}
