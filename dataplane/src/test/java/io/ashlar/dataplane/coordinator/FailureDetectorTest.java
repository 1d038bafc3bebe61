package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.Stage.A;
import static io.ashlar.dataplane.coordinator.Stage.B;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A busy server keeps its mirrors in sync; a dead or frozen one loses them in time. */
final class FailureDetectorTest {

    private static final List<String> SILENT = List.of(LeaveReason.SILENT.text());
    private static final List<String> UNREACHABLE = List.of(LeaveReason.UNREACHABLE.text());

    private static Stage serving() {
        Stage stage = Stage.reaching(List.of(A, B));
        stage.writes(A);
        return stage;
    }

    /** The takeover has just begun, and the link to B is still being made. */
    private static Stage takingOver() {
        Stage stage = Stage.reaching(List.of(A));
        stage.linkIsRedialled(B);
        return stage;
    }

    private static List<String> departures(Stage stage) {
        return Stream.concat(
                        stage.notes(Note.RemovalProposed.class).stream().map(n -> n.why()),
                        stage.notes(Note.MirrorLeftBehind.class).stream().map(n -> n.why()))
                .toList();
    }

    private static void leavesBetween(Stage stage, long earliest, long latest, List<String> why) {
        stage.pass(earliest);
        assertEquals(List.of(), departures(stage));
        stage.pass(latest - earliest);
        assertEquals(why, departures(stage));
    }

    @Test
    void theMirrorOfAKilledServerLeavesAfterTheLinkGrace() {
        Stage stage = serving();
        stage.linkBreaks(B);
        stage.write(0, 1);
        leavesBetween(stage, 150, 225, UNREACHABLE);
    }

    @Test
    void theMirrorOfAFrozenServerLeavesAtTheSilenceLimit() {
        Stage stage = serving();
        stage.dies(B);
        stage.write(0, 1);
        leavesBetween(stage, 1250, 1575, SILENT);
    }

    @Test
    void closingTheLinkToAFrozenServerDoesNotRestartTheSilenceLimit() {
        Stage stage = serving();
        stage.dies(B);
        stage.write(0, 1);
        stage.pass(1000);
        stage.linkIsRedialled(B);
        leavesBetween(stage, 250, 325, UNREACHABLE);
    }

    @Test
    void aMirrorWhoseServerIsHeardStaysUntilTheSlowLimit() {
        Stage stage = serving();
        stage.writes(B);
        stage.lags(B);
        for (int second = 0; second < 5; second++) {
            stage.write(0, 1);
            stage.pass(1000);
        }
        leavesBetween(stage, 0, 325, SILENT);
    }

    @Test
    void aLateGreetingAndALateFenceCostNoMirror() {
        Stage stage = serving();
        stage.linkIsRedialled(B);
        Stage.Outcome write = stage.write(0, 1);
        stage.pass(1000);
        stage.lags(B);
        stage.linkReturns(B);
        stage.pass(3000);
        stage.writes(B);
        stage.lives(B);
        stage.pass(100);
        assertEquals(List.of(), departures(stage));
        assertEquals("done", write.toString());
    }

    @Test
    void anIdleExtentWaitsForALinkUntilTheSlowLimit() {
        Stage stage = serving();
        stage.pass(3000);
        stage.linkIsRedialled(B);
        leavesBetween(stage, 5000, 5100, UNREACHABLE);
    }

    /** The local mirror answers before the socket of the other is read. */
    @Test
    void aPauseOfTheCoordinatorIsNotBlamedOnAMirror() {
        Stage stage = serving();
        stage.dies(B);
        stage.write(0, 1);
        stage.pass(250);
        stage.freeze(60_000);
        leavesBetween(stage, 700, 1400, SILENT);
    }

    @Test
    void aTakeoverWaitsForALinkThatIsBeingMade() {
        Stage stage = takingOver();
        stage.pass(1200);
        stage.linkReturns(B);
        stage.pass(100);
        assertEquals(1, stage.notes(Note.ExtentActivated.class).size());
        assertEquals(List.of(), departures(stage));
    }

    @Test
    void aTakeoverLeavesAFrozenServerBehind() {
        leavesBetween(takingOver(), 1250, 1325, UNREACHABLE);
    }

    @Test
    void aTakeoverWaitsForTheFenceOfAServerThatIsHeardUntilTheSlowLimit() {
        Stage stage = takingOver();
        stage.lags(B);
        stage.linkReturns(B);
        leavesBetween(stage, 5000, 5100, SILENT);
    }
}
