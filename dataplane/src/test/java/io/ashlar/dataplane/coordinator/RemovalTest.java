package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Command;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which mirrors may be removed from the in-sync set, and on what evidence. */
final class RemovalTest {

    private static final long PLENTY = 1L << 40;

    /**
     * A paused coordinator considers a mirror slow whose reply has not been read yet. The other
     * mirror may have lost its device meanwhile, and leaving it alone in the set would lose the
     * volume.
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
     * One mirror is unreachable, and the other has just died with its device. Only a new request
     * reveals that. Removing the first would lose the volume.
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

    /**
     * At every check a write is in flight to the other mirror, which acknowledges it shortly after.
     */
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

    @Test
    void theServerOfADroppedMirrorNeedsNoLink() {
        CoordinatorFixture fixture = new CoordinatorFixture(List.of(A), 1L << 40, 1L << 40);
        assertEquals(
                Set.of(new ServerId("s1"), new ServerId("s2")), fixture.coordinator().servers());

        fixture.drop(B);

        assertEquals(Set.of(new ServerId("s1")), fixture.coordinator().servers());
    }
}
