package io.ashlar.ops.report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.ops.json.Json;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.volume.VolumesReport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonPagesTest {
    private static final VolumesReport.Volume ROW = row();

    private static VolumesReport.Volume row() {
        MemoryCluster cluster = MemoryCluster.takingSnapshots();
        cluster.create("db", 3);
        return VolumesReport.ask(cluster, cluster.volumes(true)).volumes().getFirst();
    }

    @Test
    void pagesTogetherAreTheTextOfTheWholeReport() {
        JsonPages pages = new JsonPages("volumes");
        assertEquals(
                Json.text(new VolumesReport(List.of(ROW, ROW, ROW), Optional.of("db"))),
                pages.page(List.of(ROW, ROW))
                        + pages.page(List.of())
                        + pages.page(List.of(ROW))
                        + pages.end(Optional.of("db")));
        assertEquals(
                Json.text(new VolumesReport(List.of(), Optional.empty())),
                new JsonPages("volumes").end(Optional.empty()));
    }
}
