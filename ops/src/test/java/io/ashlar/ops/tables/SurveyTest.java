package io.ashlar.ops.tables;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.metadata.catalog.TableCopy;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.MemoryTables;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.machine.RebuildReport;
import io.ashlar.ops.machine.TableFiles;
import io.ashlar.ops.tables.ServerWords.DeviceWords;
import io.ashlar.ops.tables.ServerWords.MirrorWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Tests description files, which operators copy between machines and may reformat. */
class SurveyTest {

    private static final ServerWords WORDS =
            new ServerWords(
                    ServerWords.FORMAT,
                    5,
                    "a",
                    new UUID(1, 2),
                    new UUID(3, 4),
                    List.of(
                            new DeviceWords(
                                    new UUID(5, 6), new UUID(3, 4), "/disk", 77_000, List.of())));

    @TempDir Path directory;

    @Test
    void acceptsAReformattedFile() throws IOException {
        Path file = directory.resolve("a.json");
        Survey.write(file, WORDS, new CompressedVolumes(List.of()));
        assertEquals(WORDS, Survey.read(file));
        JsonMapper json = Json.MAPPER;
        json.writerWithDefaultPrettyPrinter()
                .writeValue(file.toFile(), json.readTree(file.toFile()));
        assertEquals(WORDS, Survey.read(file));
    }

    private static ServerWords withMirror(List<Lineage> lineage) {
        MirrorWords mirror =
                new MirrorWords(
                        1,
                        2,
                        "v",
                        4096,
                        3,
                        0,
                        4096,
                        Position.START,
                        1,
                        false,
                        0,
                        1,
                        List.of(1L),
                        List.of(),
                        List.of(),
                        "",
                        lineage);
        DeviceWords device =
                new DeviceWords(new UUID(5, 6), WORDS.cluster(), "/disk", 77_000, List.of(mirror));
        return new ServerWords(1, 5, "a", WORDS.identity(), WORDS.cluster(), List.of(device));
    }

    @Test
    void versionsThatIgnoreLineagesAndThisOneReadEachOthersFiles() throws IOException {
        JsonMapper json = Json.MAPPER;
        ServerWords earlier = withMirror(List.of());
        String checksum = Sha256.hex(json.writeValueAsBytes(earlier));
        Path file = directory.resolve("a.json");

        Survey.write(file, withMirror(List.of(Lineage.NONE)), new CompressedVolumes(List.of()));
        assertEquals(checksum, json.readTree(file.toFile()).get("sha256").asString());

        json.writeValue(file.toFile(), Map.of("words", earlier, "sha256", checksum));
        assertEquals(earlier, Survey.read(file));
    }

    @Test
    void aChangedLineageIsRefused() throws IOException {
        Path file = directory.resolve("a.json");
        ServerWords words = withMirror(List.of(new Lineage(8, 9, 1, 1234567)));
        Survey.write(file, words, new CompressedVolumes(List.of()));
        assertEquals(words, Survey.read(file));
        Files.writeString(file, Files.readString(file).replace("1234567", "1234568"));
        assertFails(ErrorCode.CORRUPT, () -> Survey.read(file));
    }

    @Test
    void theCompressedVolumesAreKeptAndChecked() throws IOException {
        Path file = directory.resolve("a.json");
        CompressedVolumes compressed = new CompressedVolumes(List.of(1234567L));
        Survey.write(file, WORDS, compressed);
        assertEquals(compressed, CompressedVolumes.in(List.of(file, file)));
        Files.writeString(file, Files.readString(file).replace("1234567", "1234568"));
        assertFails(ErrorCode.CORRUPT, () -> Survey.read(file));
    }

    @Test
    void rejectsAChangedFile() throws IOException {
        Path file = directory.resolve("a.json");
        Survey.write(file, WORDS, new CompressedVolumes(List.of()));
        Files.writeString(file, Files.readString(file).replace("77000", "78000"));
        assertFails(ErrorCode.CORRUPT, () -> Survey.read(file));
    }

    @Test
    void rebuiltTablesKeepCompression() {
        Path file = directory.resolve("a.json");
        Path tables = directory.resolve("tables");
        Survey.write(file, withMirror(List.of(Lineage.NONE)), new CompressedVolumes(List.of(2L)));

        rebuild(file, tables, true);

        List<VolumeCompression> settings = new ArrayList<>();
        TableText.read(
                tables,
                row -> {
                    if (row instanceof TableRow.Volume(VolumeRow volume)) {
                        settings.add(VolumeCompression.of(volume.labels()));
                    }
                });
        assertEquals(List.of(VolumeCompression.ZSTD), settings);
    }

    @Test
    void noTablesAreWrittenUntilTheSettingsAreConfirmed() {
        Path file = directory.resolve("a.json");
        Path tables = directory.resolve("tables");
        Survey.write(file, withMirror(List.of(Lineage.NONE)), new CompressedVolumes(List.of()));

        assertTrue(rebuild(file, tables, false).open());
        assertTrue(Files.notExists(tables));

        assertFalse(rebuild(file, tables, true).open());
        MemoryTables read = new MemoryTables();
        TableText.read(tables, row -> TableCopy.put(read, row));
        assertTrue(read.cluster().rebuilt());
    }

    private static RebuildReport rebuild(Path description, Path tables, boolean confirmed) {
        return TableFiles.rebuild(
                List.of(description),
                new Rebuild.Answers(
                        Set.of(), true, Set.of(), Rebuild.Missing.NONE, true, "root", 5000),
                new RebuiltSettings(Map.of(), Map.of(), confirmed),
                Optional.of(tables));
    }
}
