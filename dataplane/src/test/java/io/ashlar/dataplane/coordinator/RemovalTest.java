package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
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
    void afterAPauseNoMirrorIsRemovedUntilAnotherReplies() {
        CoordinatorFixture fixture = new CoordinatorFixture(List.of(A, B), PLENTY, PLENTY);
        fixture.write(0, 1);
        fixture.written(A);
        fixture.freeze(6000);
        fixture.pass(0);
        assertEquals(List.of(), removals(fixture));
        fixture.written(B);
        fixture.pass(100);
        assertEquals(List.of(), removals(fixture));
    }

    @Test
    void aSlowMirrorLeavesOnceTheOthersHaveEverything() {
        CoordinatorFixture fixture = new CoordinatorFixture(List.of(A, B), PLENTY, PLENTY);
        fixture.write(0, 1);
        fixture.written(A);
        fixture.pass(6000);
        assertEquals(List.of(B), removals(fixture).stream().map(r -> r.mirror()).toList());
    }

    /**
     * A mirror cannot be reached, and the other has just died with its device: it cannot be told
     * from one that is well, but by asking it. Without the first the volume would be lost.
     */
    @Test
    void aRemovalNeedsAReplyNewerThanItsCause() {
        CoordinatorFixture fixture = new CoordinatorFixture(List.of(A, B), PLENTY, PLENTY);
        fixture.pass(500);
        fixture.linkBreaks(B);
        fixture.dies(A);
        fixture.pass(250);
        assertEquals(List.of(), removals(fixture));
        fixture.lives(A);
        fixture.pass(250);
        assertEquals(List.of(B), removals(fixture).stream().map(r -> r.mirror()).toList());
    }

    /** At every look a write is under way to the other one, which has it a moment later. */
    @Test
    void anUnreachableMirrorIsRemovedWhileClientsWrite() {
        CoordinatorFixture fixture = new CoordinatorFixture(List.of(A, B), PLENTY, PLENTY);
        fixture.linkBreaks(B);
        fixture.dies(A);
        fixture.pass(250);
        fixture.lives(A);
        fixture.writes(A);
        for (int block = 0; block < 100; block++) {
            fixture.write(block, 1);
            fixture.freeze(25);
            fixture.pass(0);
        }
        assertEquals(List.of(B), removals(fixture).stream().map(r -> r.mirror()).toList());
    }

    @Test
    void aRetiringMirrorLeavesThoughAWriteIsAlwaysInFlight() {
        CoordinatorFixture fixture = CoordinatorFixture.retiringB();
        for (int block = 1; block < 100; block++) {
            fixture.written(A);
            fixture.written(B);
            fixture.write(block, 1);
            fixture.pass(25);
        }
        assertEquals(List.of(B), removals(fixture).stream().map(r -> r.mirror()).toList());
    }

    @Test
    void aRetiringMirrorStaysWhileTheOtherLags() {
        CoordinatorFixture fixture = CoordinatorFixture.retiringB();
        fixture.written(B);
        fixture.freeze(2000);
        fixture.pass(500);
        assertEquals(List.of(), removals(fixture));
    }

    private static List<Command.RemoveMember> removals(CoordinatorFixture fixture) {
        return fixture.proposals().stream()
                .filter(Command.RemoveMember.class::isInstance)
                .map(Command.RemoveMember.class::cast)
                .toList();
    }
}
