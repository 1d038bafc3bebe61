package io.ashlar.dataplane.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.volume.SnapshotMark.Place;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotMarkTest {

    private static final SnapshotMark MARK =
            new SnapshotMark(
                    new VolumeId(7),
                    3,
                    List.of(new Place(1, 0), new Place(2, 127), new Place(300, Long.MAX_VALUE)));

    @Test
    void isReadAsItWasWritten() {
        assertEquals("mark:7:3:AQACf6wC__________9_", MARK.toString());
        assertEquals(Optional.of(MARK), SnapshotMark.parse(MARK.toString()));
    }

    /** The other cluster also has a volume 7, and numbers its changes from 1. */
    @Test
    void isNotTakenForOneOfAnotherCluster() {
        ClusterId here = new ClusterId(new UUID(1, 1));
        ClusterId rebuilt = new ClusterId(new UUID(2, 2));
        assertEquals(Optional.of(MARK), SnapshotMark.parse(MARK.in(here), here));
        assertEquals(Optional.empty(), SnapshotMark.parse(MARK.in(here), rebuilt));
        assertEquals(Optional.of(MARK), SnapshotMark.parse(MARK.toString(), here));
        assertEquals(Optional.of(MARK), SnapshotMark.parse(MARK.in(here)));
    }

    @Test
    void saysNothingOfExtentsOutside() {
        assertEquals(Optional.empty(), MARK.of(2));
        assertEquals(Optional.of(new Place(2, 127)), MARK.of(4));
        assertEquals(Optional.empty(), MARK.of(6));
        SnapshotMark part = MARK.part(4, 1);
        assertEquals(new SnapshotMark(new VolumeId(7), 4, List.of(new Place(2, 127))), part);
        assertEquals(List.of(), MARK.part(9, 5).places());
        assertEquals(MARK, MARK.part(0, 100));
    }

    @Test
    void fitsIntoTheNameOfAContext() {
        Place most = new Place(Long.MAX_VALUE, Long.MAX_VALUE);
        List<Place> places = Collections.nCopies(SnapshotMark.MOST_NAMED, most);
        String name =
                new SnapshotMark(new VolumeId(Long.MAX_VALUE), 1 << 20, places)
                        .in(new ClusterId(new UUID(-1, -1)));
        assertTrue(name.length() + "x-ashlar:since:".length() <= 4096, name);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "monday",
                "mark:7:3",
                "mark:7:3:AQ",
                "mark:7:3:AQA:",
                "mark:7:3:=!",
                "mark:7:4294967295:AQA",
                "mark:x:0:AQA",
                "mark:7:0:AQCA",
                "mark:7:0:Af______________"
            })
    void takesNothingElse(String text) {
        assertEquals(Optional.empty(), SnapshotMark.parse(text));
    }
}
