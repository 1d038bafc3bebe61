package io.ashlar.dataplane.simulation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the linearizability checker on its less obvious cases. */
class UnitCheckTest {

    private static final UnitOp WRITTEN = new UnitOp(true, 1, 10, 20, true);

    /**
     * A write that a paused coordinator received after its client gave up and a successor took
     * over.
     */
    private static final UnitOp STRAY = UnitOp.stray(2, 30);

    private static final UnitOp SEEN = new UnitOp(false, 2, 50, 60, true);

    @Test
    void strayChangeNeverShows() {
        assertThrows(Violation.class, () -> check(List.of()));
        assertThrows(
                Violation.class, () -> check(List.of(new History.Cut(0, 40, 25, Content.ZERO))));
    }

    @Test
    void overrideMayGoOnFromAMirrorWithAStrayChange() {
        assertDoesNotThrow(() -> check(List.of(new History.Cut(0, 40, 0, Content.ZERO))));
    }

    private static void check(List<History.Cut> cuts) {
        new UnitCheck(0, Content.ZERO, List.of(WRITTEN, STRAY, SEEN), cuts).run();
    }
}
