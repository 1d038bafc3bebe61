package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.Stage.A;
import static io.ashlar.dataplane.coordinator.Stage.B;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.FlushedPosition;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Mirrors and coordinators that are behind the flushed position in the tables (H33, H35). */
final class RollbackTest {
    @Test
    void aTakeoverWaitsForAMirrorThatHasTheFlushedData() {
        Stage stage = Stage.flushedThrough(9, 4, 9);
        stage.linkReturns(A);
        stage.pass(10_000);
        assertEquals(List.of(), stage.proposals());

        stage.linkReturns(B);
        stage.pass(100);

        assertEquals(
                List.of(B),
                assertInstanceOf(Command.Activate.class, stage.proposals().getFirst()).keep());
        assertEquals(
                LeaveReason.ROLLED_BACK.text(),
                stage.notes(Note.MirrorLeftBehind.class).getFirst().why());
    }

    @Test
    void noMirrorServesIfAllLackFlushedData() {
        Stage stage = Stage.flushedThrough(9, 4, 8);
        List.of(A, B).forEach(stage::linkReturns);
        stage.pass(10_000);
        assertEquals(List.of(), stage.proposals());
    }

    @Test
    void aFlushIsReportedWhenAllMirrorsHaveAnsweredIt() {
        Stage stage = Stage.reaching(List.of(A, B));
        List.of(A, B).forEach(stage::writes);
        stage.write(0, 1);
        stage.pass(25);
        stage.flush();
        answerFlush(stage, A);
        assertEquals(List.of(), stage.flushes());
        answerFlush(stage, B);
        assertEquals(List.of(new FlushedPosition(5, 10)), stage.flushes());
    }

    @Test
    void aFlushOfInheritedChangesNamesNoEpoch() {
        Stage stage = Stage.reaching(List.of(A, B));
        stage.flush();
        answerFlush(stage, A);
        answerFlush(stage, B);
        assertEquals(List.of(new FlushedPosition(0, 9)), stage.flushes());
    }

    private static void answerFlush(Stage stage, MirrorId mirror) {
        stage.reply(
                mirror,
                new MirrorReply.Flushed(
                        Stage.only(stage.taken(mirror), MirrorRequest.Flush.class).id()));
    }

    @Test
    void aRestoredCoordinatorStepsDownWhenItReadsALaterFlush() {
        Stage stage = Stage.reaching(List.of(A, B));
        stage.recordFlush(9);
        stage.readRows();
        assertEquals(Optional.empty(), stage.resigned());
        stage.recordFlush(10);
        stage.readRows();
        assertTrue(stage.resigned().orElseThrow().contains("rolled back"));
    }

    @Test
    void aRestoredCoordinatorAcknowledgesNothingAfterRemovingTheCurrentMirror() {
        Stage stage = Stage.reaching(List.of(A, B));
        stage.recordFlush(50);
        stage.writes(A);
        stage.linkBreaks(B);
        Stage.Outcome write = stage.write(0, 1);
        stage.pass(3000);
        assertTrue(stage.resigned().orElseThrow().contains("rolled back"));
        assertEquals("open", write.toString());
    }

    @Test
    void aRestoredCoordinatorStepsDownWhenAMirrorIsAheadOfIt() {
        Stage stage = Stage.reaching(List.of(A, B));
        stage.linkBreaks(B);
        stage.linkReturns(B);
        stage.reply(
                B, new MirrorReply.Fenced(new Position(5, 50), false, new BlockSet(), 0, 1L << 40));
        assertTrue(stage.resigned().orElseThrow().contains("rolled back"));
    }

    @Test
    void aResyncDoesNotTrustChangesThatTheTargetNeverKnewToBeCommitted() {
        Stage stage = Stage.reaching(List.of(A));
        stage.pass(3000);
        stage.taken(A);
        stage.linkReturns(B);

        stage.reply(
                B, new MirrorReply.Fenced(new Position(1, 7), false, new BlockSet(), 5, 1L << 40));

        assertEquals(5, Stage.only(stage.taken(A), MirrorRequest.ListChanged.class).after());
        assertEquals(5, Stage.only(stage.taken(B), MirrorRequest.ListChanged.class).after());
    }
}
