package io.ashlar.ops.tables;

import static io.ashlar.ops.testing.Failures.assertFails;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.TableCopy;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableTextTest {

    private final List<TableRow> rows = new ArrayList<>();
    private Path file = Path.of("");

    @BeforeEach
    void write(@TempDir Path directory) {
        MemoryCluster catalog = new MemoryCluster(() -> 9);
        List.of(1, 2, 3).forEach(catalog::addServer);
        for (int i = 0; i < 40; i++) {
            catalog.create("volume-" + i, 1 << 30, 3);
        }
        catalog.submit(
                new Command.CreateVolume(
                        new UUID(5, 40),
                        "large",
                        1 << 30,
                        0,
                        new VolumePolicy(3, 1),
                        4096,
                        Map.of(),
                        Map.of()));
        catalog.snapshot("volume-7", "monday", 1);
        Answer all = catalog.ask(new Query.CopyTables(new UUID(7, 7), 0));
        rows.addAll(assertInstanceOf(Answer.TablePart.class, all).rows());
        file = directory.resolve("tables");
        TableText.write(file, TableText.Source.GROUP, rows::forEach);
    }

    private List<TableRow> read() {
        List<TableRow> found = new ArrayList<>();
        TableText.read(file, found::add);
        return found;
    }

    @Test
    void everyRowSurvivesARoundTrip() {
        assertTrue(rows.size() > 50, "too few rows to say anything: " + rows.size());
        assertEquals(rows, read());
    }

    @Test
    void aVolumeKeepsItsBlockSize() {
        MemoryTables tables = new MemoryTables();
        read().forEach(row -> TableCopy.put(tables, row));
        TableCopy.complete(tables);
        assertEquals(
                List.of("large"),
                tables.volumes().rows().stream()
                        .filter(volume -> volume.blockBytes() == 4096)
                        .map(VolumeRow::name)
                        .toList());
    }

    @Test
    void aTextThatAnEditorSavedMeansTheSame() throws IOException {
        String windows = "\uFEFF" + Files.readString(file).replace("\n", "\r\n");
        for (Charset charset :
                List.of(UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            Files.writeString(file, windows, charset);
            assertEquals(rows, read(), charset.name());
        }
    }

    @Test
    void aTextThatIsCutShortAnywhereIsRefused() throws IOException {
        byte[] whole = Files.readAllBytes(file);
        for (int length = 0; length < whole.length - 1; length += 4999) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThrows(StorageException.class, this::read, "cut at " + length);
        }
    }

    @Test
    void aTextThatWasChangedIsRefused() throws IOException {
        String whole = Files.readString(file);
        Files.writeString(file, whole.replaceFirst("\"set_version\":", "\"set_version\":1"), UTF_8);
        assertFails("checksum", this::read);

        Files.writeString(file, whole + "{}\n", UTF_8);
        assertThrows(StorageException.class, this::read);
    }

    @Test
    void rejectsAFileThatIsNotAnExport() throws IOException {
        Files.writeString(file, "{\"volumes\":[]}\n", UTF_8);
        assertFails("holds no tables", this::read);
    }
}
