package io.ashlar.ops.tables;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.catalog.TableCopy;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.MemoryTables;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableTextTest {

    private final List<TableRow> rows = new ArrayList<>();
    private Path file = Path.of("");

    @BeforeEach
    void write(@TempDir Path directory) {
        Catalog catalog =
                new Catalog(new ClusterId(new UUID(1, 2)), Duration.ofSeconds(2), () -> 9);
        for (int i = 1; i <= 3; i++) {
            ServerId server = new ServerId("server-" + i);
            catalog.submit(
                    new Command.RegisterServer(
                            server,
                            new UUID(3, i),
                            7,
                            "zone-" + i,
                            new HostPort("127.0.0.1", 7000 + i),
                            new HostPort("127.0.0.1", 8000 + i),
                            List.of(
                                    new Command.OfferedDevice(
                                            new DeviceId(new UUID(4, i)), "/disk", 1L << 40))));
            catalog.ask(
                    new Query.Heartbeat(
                            server, 7, ServerReport.NONE.withAbilities(ServerReport.ABILITIES)));
        }
        for (int i = 0; i < 40; i++) {
            catalog.submit(
                    new Command.CreateVolume(
                            new UUID(5, i), "volume-" + i, 1 << 30, 0, new VolumePolicy(3, 1)));
        }
        catalog.submit(
                new Command.CreateVolume(
                        new UUID(5, 40), "large", 1 << 30, 0, new VolumePolicy(3, 1), 4096));
        catalog.submit(
                new Command.PlanSnapshots(
                        new UUID(6, 6),
                        List.of(new Command.WantedSnapshot("volume-7", "monday")),
                        1));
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
        StorageException e = assertThrows(StorageException.class, this::read);
        assertTrue(String.valueOf(e.getMessage()).contains("checksum"), e.toString());

        Files.writeString(file, whole + "{}\n", UTF_8);
        assertThrows(StorageException.class, this::read);
    }

    @Test
    void rejectsAFileThatIsNotAnExport() throws IOException {
        Files.writeString(file, "{\"volumes\":[]}\n", UTF_8);
        StorageException e = assertThrows(StorageException.class, this::read);
        assertTrue(String.valueOf(e.getMessage()).contains("holds no tables"), e.toString());
    }
}
