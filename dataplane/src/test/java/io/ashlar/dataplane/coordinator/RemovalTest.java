package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.Stage.A;
import static io.ashlar.dataplane.coordinator.Stage.B;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Command;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Who may be taken out of the in-sync set, and on whose word. */
final class RemovalTest {

    private static final long PLENTY = 1L << 40;

    /**
     * A coordinator that slept takes a mirror for slow whose answer waits to be read. The other may
     * have lost its device meanwhile: alone in the set it would be the end of the volume.
     */
    @Test
    void nobodyLeavesBeforeTheOthersWereHeardAgainAfterASleep() {
        Stage stage = new Stage(List.of(A, B), PLENTY, PLENTY);
        stage.write(0, 1);
        stage.written(A);
        stage.freeze(6000);
        stage.pass(0);
        assertEquals(List.of(), removals(stage));
        stage.written(B);
        stage.pass(100);
        assertEquals(List.of(), removals(stage));
    }

    @Test
    void aSlowMirrorLeavesOnceTheOthersHaveEverything() {
        Stage stage = new Stage(List.of(A, B), PLENTY, PLENTY);
        stage.write(0, 1);
        stage.written(A);
        stage.pass(6000);
        assertEquals(List.of(B), removals(stage).stream().map(r -> r.mirror()).toList());
    }

    /**
     * A mirror cannot be reached, and the other has just died with its device: it cannot be told
     * from one that is well, but by asking it. Without the first the volume would be lost.
     */
    @Test
    void nobodyLeavesOnAWordThatIsOlderThanTheReason() {
        Stage stage = new Stage(List.of(A, B), PLENTY, PLENTY);
        stage.pass(500);
        stage.linkBreaks(B);
        stage.dies(A);
        stage.pass(250);
        assertEquals(List.of(), removals(stage));
        stage.lives(A);
        stage.pass(250);
        assertEquals(List.of(B), removals(stage).stream().map(r -> r.mirror()).toList());
    }

    /** At every look a write is under way to the other one, which has it a moment later. */
    @Test
    void oneThatIsGoneLeavesAlsoWhileClientsWrite() {
        Stage stage = new Stage(List.of(A, B), PLENTY, PLENTY);
        stage.linkBreaks(B);
        stage.dies(A);
        stage.pass(250);
        stage.lives(A);
        stage.writes(A);
        for (int block = 0; block < 100; block++) {
            stage.write(block, 1);
            stage.freeze(25);
            stage.pass(0);
        }
        assertEquals(List.of(B), removals(stage).stream().map(r -> r.mirror()).toList());
    }

    @Test
    void aRetiringMirrorLeavesThoughAWriteIsAlwaysUnderWay() {
        Stage stage = Stage.retiringB();
        for (int block = 1; block < 100; block++) {
            stage.written(A);
            stage.written(B);
            stage.write(block, 1);
            stage.pass(25);
        }
        assertEquals(List.of(B), removals(stage).stream().map(r -> r.mirror()).toList());
    }

    @Test
    void aRetiringMirrorStaysWhileTheOtherLags() {
        Stage stage = Stage.retiringB();
        stage.written(B);
        stage.freeze(2000);
        stage.pass(500);
        assertEquals(List.of(), removals(stage));
    }

    private static List<Command.RemoveMember> removals(Stage stage) {
        return stage.proposals().stream()
                .filter(Command.RemoveMember.class::isInstance)
                .map(Command.RemoveMember.class::cast)
                .toList();
    }
}
