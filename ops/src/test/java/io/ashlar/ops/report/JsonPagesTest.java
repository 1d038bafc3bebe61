package io.ashlar.ops.report;

import io.ashlar.ops.json.Json;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonPagesTest {
    private static final VolumesReport.Volume ROW =
            new VolumesReport.Volume(
                    "db",
                    1,
                    512,
                    1,
                    3,
                    Optional.empty(),
                    0,
                    "healthy",
                    Optional.of(3),
                    Optional.of(3));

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
