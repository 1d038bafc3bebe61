package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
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
        CoordinatorFixture fixture = CoordinatorFixture.flushedThrough(9, 4, 9);
        fixture.linkReturns(A);
        fixture.pass(10_000);
        assertEquals(List.of(), fixture.proposals());

        fixture.linkReturns(B);
        fixture.pass(100);

        assertEquals(
                List.of(B),
                assertInstanceOf(Command.Activate.class, fixture.proposals().getFirst()).keep());
        assertEquals(
                LeaveReason.ROLLED_BACK.text(),
                fixture.notes(Note.MirrorLeftBehind.class).getFirst().why());
    }

    @Test
    void noMirrorServesIfAllLackFlushedData() {
        CoordinatorFixture fixture = CoordinatorFixture.flushedThrough(9, 4, 8);
        List.of(A, B).forEach(fixture::linkReturns);
        fixture.pass(10_000);
        assertEquals(List.of(), fixture.proposals());
    }

    @Test
    void aFlushIsReportedWhenAllMirrorsHaveAnsweredIt() {
        CoordinatorFixture fixture = CoordinatorFixture.reaching(List.of(A, B));
        List.of(A, B).forEach(fixture::writes);
        fixture.write(0, 1);
        fixture.pass(25);
        fixture.flush();
        answerFlush(fixture, A);
        assertEquals(List.of(), fixture.flushes());
        answerFlush(fixture, B);
        assertEquals(List.of(new FlushedPosition(5, 10)), fixture.flushes());
    }

    @Test
    void aFlushOfInheritedChangesNamesNoEpoch() {
        CoordinatorFixture fixture = CoordinatorFixture.reaching(List.of(A, B));
        fixture.flush();
        answerFlush(fixture, A);
        answerFlush(fixture, B);
        assertEquals(List.of(new FlushedPosition(0, 9)), fixture.flushes());
    }

    private static void answerFlush(CoordinatorFixture fixture, MirrorId mirror) {
        fixture.reply(
                mirror,
                new MirrorReply.Flushed(
                        CoordinatorFixture.only(fixture.taken(mirror), MirrorRequest.Flush.class)
                                .id()));
    }

    @Test
    void aRestoredCoordinatorStepsDownWhenItReadsALaterFlush() {
        CoordinatorFixture fixture = CoordinatorFixture.reaching(List.of(A, B));
        fixture.recordFlush(9);
        fixture.readRows();
        assertEquals(Optional.empty(), fixture.resigned());
        fixture.recordFlush(10);
        fixture.readRows();
        assertTrue(fixture.resigned().orElseThrow().contains("rolled back"));
    }

    @Test
    void aRestoredCoordinatorAcknowledgesNothingAfterRemovingTheCurrentMirror() {
        CoordinatorFixture fixture = CoordinatorFixture.reaching(List.of(A, B));
        fixture.recordFlush(50);
        fixture.writes(A);
        fixture.linkBreaks(B);
        CoordinatorFixture.Outcome write = fixture.write(0, 1);
        fixture.pass(3000);
        assertTrue(fixture.resigned().orElseThrow().contains("rolled back"));
        assertEquals("open", write.toString());
    }

    @Test
    void aRestoredCoordinatorStepsDownWhenAMirrorIsAheadOfIt() {
        CoordinatorFixture fixture = CoordinatorFixture.reaching(List.of(A, B));
        fixture.linkBreaks(B);
        fixture.linkReturns(B);
        fixture.reply(
                B, new MirrorReply.Fenced(new Position(5, 50), false, new BlockSet(), 0, 1L << 40));
        assertTrue(fixture.resigned().orElseThrow().contains("rolled back"));
    }

    @Test
    void aResyncDoesNotTrustChangesThatTheTargetNeverKnewToBeCommitted() {
        CoordinatorFixture fixture = CoordinatorFixture.reaching(List.of(A));
        fixture.pass(3000);
        fixture.taken(A);
        fixture.linkReturns(B);

        fixture.reply(
                B, new MirrorReply.Fenced(new Position(1, 7), false, new BlockSet(), 5, 1L << 40));

        assertEquals(
                5,
                CoordinatorFixture.only(fixture.taken(A), MirrorRequest.ListChanged.class).after());
        assertEquals(
                5,
                CoordinatorFixture.only(fixture.taken(B), MirrorRequest.ListChanged.class).after());
    }
}
