package io.ashlar.dataplane.nbd.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.volume.ExportInfo;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that snapshots offer changed-block contexts, and volumes do not. */
class ContextRequestTest {

    private static final String BASE = ContextRequest.ALLOCATION;
    private static final String MONDAY = "x-ashlar:since:monday";
    private static final String TUESDAY = "x-ashlar:since:tuesday";
    private static final String MARK = "x-ashlar:since:mark:7:0:AQI";

    private static final ExportInfo SNAPSHOT =
            new ExportInfo(
                    "db@friday",
                    1 << 20,
                    Optional.of(new VolumeId(7)),
                    List.of("tuesday", "monday"),
                    /* readOnly= */ false);
    private static final ExportInfo VOLUME =
            new ExportInfo("db", 1 << 20, Optional.of(new VolumeId(7)));

    private static ContextRequest request(String... queries) {
        return new ContextRequest("db@friday", List.of(queries));
    }

    @Test
    void selectsAllocationFirst() {
        assertEquals(List.of(BASE, MONDAY), request(MONDAY, BASE, MONDAY).selected(SNAPSHOT));
        assertEquals(List.of(MONDAY), request(MONDAY).selected(SNAPSHOT));
    }

    @Test
    void aMarkHasToBeOfTheVolume() {
        String other = "x-ashlar:since:mark:8:0:AQI";
        assertEquals(List.of(MARK), request(other, MARK).selected(SNAPSHOT));
        String withCluster = MARK + ":00000000-0000-0001-0000-000000000002";
        assertEquals(List.of(withCluster), request(withCluster).selected(SNAPSHOT));
    }

    @Test
    void selectsNothingThatIsNotThere() {
        assertEquals(
                List.of(),
                request("x-ashlar:since:friday", "x-ashlar:since:", "x-ashlar:")
                        .selected(SNAPSHOT));
        assertEquals(List.of(), request(MONDAY, MARK).selected(VOLUME));
    }

    @Test
    void listsEarlierSnapshots() {
        List<String> all = List.of(BASE, TUESDAY, MONDAY);
        assertEquals(all, request().listed(SNAPSHOT));
        assertEquals(all.subList(1, 3), request("x-ashlar:").listed(SNAPSHOT));
        assertEquals(all.subList(1, 3), request("x-ashlar:since:").listed(SNAPSHOT));
        assertEquals(List.of(MONDAY, MARK), request(MONDAY, MARK).listed(SNAPSHOT));
        assertEquals(List.of(BASE), request().listed(VOLUME));
    }
}
