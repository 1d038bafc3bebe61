package io.ashlar.ops.tables;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Sets the block sizes of rebuilt volumes. */
class BlockSizesTest {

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
                new BlockSizes(Map.of("db", 4096)).applyTo(ROWS));
    }

    @Test
    void refusesAMistypedNameAndASizeThatDoesNotFit() {
        for (Map<String, Integer> wrong :
                List.of(Map.of("bd", 4096), Map.of("db", 0), Map.of("odd", 4096))) {
            assertThrows(StorageException.class, () -> new BlockSizes(wrong).applyTo(ROWS));
        }
    }
}
