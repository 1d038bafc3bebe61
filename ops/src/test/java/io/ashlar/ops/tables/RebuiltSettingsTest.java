package io.ashlar.ops.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.SettingsRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Sets the block sizes and settings of rebuilt volumes. */
class RebuiltSettingsTest {

    private static final VolumeRow DB = volume(1, "db", 8192);
    private static final TableRow ODD = new TableRow.Volume(volume(2, "odd", 512));
    private static final List<TableRow> ROWS = List.of(new TableRow.Volume(DB), ODD);

    private static VolumeRow volume(long id, String name, long bytes) {
        VolumePolicy policy = new VolumePolicy(1, 1);
        return new VolumeRow(
                new VolumeId(id), name, bytes, 1L << 30, List.of(), policy, Lease.NEVER);
    }

    @Test
    void changesOnlyTheNamedVolume() {
        assertEquals(
                List.of(new TableRow.Volume(DB.withBlockBytes(4096)), ODD),
                new RebuiltSettings(Map.of("db", 4096), Map.of(), true).applyTo(ROWS));
    }

    @Test
    void refusesAMistypedNameAndASizeThatDoesNotFit() {
        for (Map<String, Integer> wrong :
                List.of(Map.of("bd", 4096), Map.of("db", 0), Map.of("odd", 4096))) {
            assertThrows(
                    StorageException.class,
                    () -> new RebuiltSettings(wrong, Map.of(), true).applyTo(ROWS));
        }
    }

    @Test
    void keepsTheMinimumOfCopiesAndTheProtection() {
        List<TableRow> rows =
                set(
                        Map.of(
                                "db:mirrors",
                                "3",
                                "db:min-copies",
                                "3",
                                "db:delete-protection",
                                "true"));

        assertEquals(3, ((TableRow.Volume) rows.getFirst()).row().policy().minCopies());
        SettingsRow stored = new SettingsRow(DB.id(), Map.of("deleteProtection", "true"));
        assertEquals(List.of(new TableRow.Settings(stored), ODD), rows.subList(1, rows.size()));
    }

    @Test
    void refusesASettingThatIsMistypedOrDoesNotFit() {
        for (String wrong : List.of("min-copies", "bd:mirrors", "db:copies", "db:min-copies")) {
            assertThrows(StorageException.class, () -> set(Map.of(wrong, "2")));
        }
    }

    private static List<TableRow> set(Map<String, String> values) {
        return new RebuiltSettings(Map.of(), RebuiltSettings.parse(values), true).applyTo(ROWS);
    }
}
