package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A busy server keeps its mirrors in sync; a dead or frozen one loses them in time. */
final class FailureDetectorTest {

    private static final List<String> SILENT = List.of(LeaveReason.SILENT.text());
    private static final List<String> UNREACHABLE = List.of(LeaveReason.UNREACHABLE.text());

    private static CoordinatorFixture serving() {
        CoordinatorFixture fixture = CoordinatorFixture.reaching(List.of(A, B));
        fixture.writes(A);
        return fixture;
    }

    /** The takeover has just begun, and the link to B is still being made. */
    private static CoordinatorFixture takingOver() {
        CoordinatorFixture fixture = CoordinatorFixture.reaching(List.of(A));
        fixture.linkIsRedialled(B);
        return fixture;
    }

    private static List<String> departures(CoordinatorFixture fixture) {
        return Stream.concat(
                        fixture.notes(Note.RemovalProposed.class).stream().map(n -> n.why()),
                        fixture.notes(Note.MirrorLeftBehind.class).stream().map(n -> n.why()))
                .toList();
    }

    private static void leavesBetween(
            CoordinatorFixture fixture, long earliest, long latest, List<String> why) {
        fixture.pass(earliest);
        assertEquals(List.of(), departures(fixture));
        fixture.pass(latest - earliest);
        assertEquals(why, departures(fixture));
    }

    @Test
    void theMirrorOfAKilledServerLeavesAfterTheLinkGrace() {
        CoordinatorFixture fixture = serving();
        fixture.linkBreaks(B);
        fixture.write(0, 1);
        leavesBetween(fixture, 150, 225, UNREACHABLE);
    }

    @Test
    void theMirrorOfAFrozenServerLeavesAtTheSilenceLimit() {
        CoordinatorFixture fixture = serving();
        fixture.dies(B);
        fixture.write(0, 1);
        leavesBetween(fixture, 1250, 1575, SILENT);
    }

    @Test
    void closingTheLinkToAFrozenServerDoesNotRestartTheSilenceLimit() {
        CoordinatorFixture fixture = serving();
        fixture.dies(B);
        fixture.write(0, 1);
        fixture.pass(1000);
        fixture.linkIsRedialled(B);
        leavesBetween(fixture, 250, 325, UNREACHABLE);
    }

    @Test
    void aMirrorWhoseServerRespondsStaysUntilTheSlowLimit() {
        CoordinatorFixture fixture = serving();
        fixture.writes(B);
        fixture.lags(B);
        for (int second = 0; second < 5; second++) {
            fixture.write(0, 1);
            fixture.pass(1000);
        }
        leavesBetween(fixture, 0, 325, SILENT);
    }

    @Test
    void aLateHandshakeAndALateFenceRemoveNoMirror() {
        CoordinatorFixture fixture = serving();
        fixture.linkIsRedialled(B);
        CoordinatorFixture.Outcome write = fixture.write(0, 1);
        fixture.pass(1000);
        fixture.lags(B);
        fixture.linkReturns(B);
        fixture.pass(3000);
        fixture.writes(B);
        fixture.lives(B);
        fixture.pass(100);
        assertEquals(List.of(), departures(fixture));
        assertEquals("done", write.toString());
    }

    @Test
    void anIdleExtentWaitsForALinkUntilTheSlowLimit() {
        CoordinatorFixture fixture = serving();
        fixture.pass(3000);
        fixture.linkIsRedialled(B);
        leavesBetween(fixture, 5000, 5100, UNREACHABLE);
    }

    /** The local mirror answers before the socket of the other is read. */
    @Test
    void aPauseOfTheCoordinatorIsNotBlamedOnAMirror() {
        CoordinatorFixture fixture = serving();
        fixture.dies(B);
        fixture.write(0, 1);
        fixture.pass(250);
        fixture.freeze(60_000);
        leavesBetween(fixture, 700, 1400, SILENT);
    }

    @Test
    void aTakeoverWaitsForALinkThatIsBeingMade() {
        CoordinatorFixture fixture = takingOver();
        fixture.pass(1200);
        fixture.linkReturns(B);
        fixture.pass(100);
        assertEquals(1, fixture.notes(Note.ExtentActivated.class).size());
        assertEquals(List.of(), departures(fixture));
    }

    @Test
    void aTakeoverLeavesAFrozenServerBehind() {
        leavesBetween(takingOver(), 1250, 1325, UNREACHABLE);
    }

    @Test
    void aTakeoverWaitsForARespondingServerUntilTheSlowLimit() {
        CoordinatorFixture fixture = takingOver();
        fixture.lags(B);
        fixture.linkReturns(B);
        leavesBetween(fixture, 5000, 5100, SILENT);
    }
}
