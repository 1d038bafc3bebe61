package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.C;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.model.SnapshotGroup;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that repairs, resyncs and retirements keep every version that some mirror can read. */
final class OldVersionsTest {

    private static final long PLENTY = 1L << 40;

    private CoordinatorFixture fixture = new CoordinatorFixture(List.of(A, B), PLENTY, PLENTY);
    private ScriptedBlock block = new ScriptedBlock(fixture);

    private void use(CoordinatorFixture other) {
        fixture = other;
        block = new ScriptedBlock(other);
    }

    private void given(String onA, String onB) {
        fixture.plan(ScriptedBlock.SNAPSHOT.snapshot(), SnapshotGroup.Stage.CUT);
        block.put(A, onA);
        block.put(B, onB);
    }

    private List<MirrorId> inSync() {
        return fixture.coordinator().status().getFirst().row().inSync();
    }

    private void scrub(MirrorId mirror) {
        block.scrub(mirror);
        block.serve(200);
    }

    private void moveBToC() {
        block.put(C, "0");
        fixture.place(C);
        fixture.retire(B);
        fixture.linkReturns(C);
    }

    @Test
    void membersRepairEachOthersVersions() {
        given("2! 5 9", "2 5! 9");
        scrub(A);
        assertEquals(List.of("2 5 9", "2 5 9"), List.of(block.on(A), block.on(B)));
        assertEquals(2, fixture.notes(Note.BlockRepaired.class).size());
    }

    @Test
    void damageThatIsFoundTwiceCountsAsOneRepair() {
        given("2 9!", "2 9");
        scrub(A);
        block.put(A, "2 9!");
        scrub(A);
        assertEquals("2 9", block.on(A));
        assertEquals(1, fixture.notes(Note.BlockRepaired.class).size());

        block.serve(6000);
        block.put(A, "2 9!");
        scrub(A);
        assertEquals(2, fixture.notes(Note.BlockRepaired.class).size());
    }

    @Test
    void aCorruptCurrentVersionIsRepairedWithoutLosingTheOldOnes() {
        given("2 9!", "2! 9");
        scrub(A);
        scrub(B);
        assertEquals(List.of("2 9", "2 9"), List.of(block.on(A), block.on(B)));
    }

    /** A repair with data would end a clone's inheritance of the block. */
    @Test
    void aCloneGetsBackABlockThatItNeverWrote() {
        use(CoordinatorFixture.cloneOf(new InheritanceTest()));
        block.listNothing();
        block.put(A, "9!");
        block.put(B, "0");
        block.serve(200);
        scrub(A);
        assertEquals("0", block.on(A));
    }

    @Test
    void versionsBehindADamagedBlockMapAreRestored() {
        given("8? 9", "2 5 9");
        scrub(A);
        assertEquals("2 5 9", block.on(A));
    }

    /** A block that was repaired behind a damaged block map has a higher seq than on the others. */
    @Test
    void aLostVersionIsRestoredFromAMemberThatHasItUnderAnotherSeq() {
        given("4! 9", "2 9");
        scrub(A);
        assertEquals("2 9", block.on(A));
    }

    @Test
    void aSurplusMirrorLeavesThoughEachMemberHasLostAVersionUnderItsOwnSeq() {
        use(CoordinatorFixture.wantingOneMirror());
        given("2! 9", "4! 9");
        fixture.retire(A);
        block.serve(5000);
        assertEquals(List.of(B), inSync());
    }

    @Test
    void aMirrorThatHasDroppedASnapshotCannotRestoreUnknownVersions() {
        given("8? 9", "9");
        block.dropSnapshot(B);
        scrub(A);
        assertEquals("8? 9", block.on(A));
    }

    @Test
    void aVersionThatNoMemberCanReadIsReportedOnce() {
        given("2! 9", "2! 9");
        scrub(A);
        scrub(A);
        assertEquals(1, fixture.notes(Note.BlockUnreadable.class).size());
        assertEquals(List.of(), fixture.notes(Note.BlockRepaired.class));
    }

    @Test
    void aRepairThatWaitsForADiskNeitherBlocksNorUndoesAWrite() {
        given("2! 9", "2 9");
        block.hang(A, true);
        scrub(A);
        CoordinatorFixture.Outcome write = fixture.write(0, 1);
        block.serve(1500);
        assertEquals("2 9 10", block.on(B));

        block.hang(A, false);
        block.serve(200);
        assertEquals("done", write.toString());
        assertEquals("2! 9 10", block.on(A));
    }

    @Test
    void aMemberWithoutSpaceForARepairStaysInSync() {
        given("2! 9", "2 9");
        block.scrub(A);
        block.serve(50);
        only(fixture.taken(A), MirrorRequest.CopyPage.class);
        fixture.reply(A, new MirrorReply.Failed(ErrorCode.NO_SPACE, "full"));
        block.serve(2000);
        assertEquals(List.of(), fixture.notes(Note.RemovalProposed.class));
    }

    @Test
    void aMoveTakesEachVersionFromAMemberThatCanReadIt() {
        given("2! 5 9", "2 5! 9");
        moveBToC();
        block.serve(5000);
        assertEquals(List.of(A, C), inSync());
        assertEquals(List.of("2 5 9", "2 5 9"), List.of(block.on(A), block.on(C)));
    }

    @Test
    void aMoveEndsThoughAVersionIsLostEverywhere() {
        given("2! 5 9", "2! 5 9");
        moveBToC();
        block.serve(5000);
        assertEquals(List.of(A, C), inSync());
        assertEquals("2! 5 9", block.on(C));
    }

    @Test
    void aMoveWaitsForARetiringMirrorThatMayHoldALostVersion() {
        given("2! 9", "2 9");
        fixture.linkBreaks(B);
        block.serve(500);
        moveBToC();
        block.serve(15_000);
        assertEquals(List.of(A), inSync());
        assertEquals(List.of(0L), fixture.coordinator().unreadableBlocks().boxed().toList());

        fixture.linkReturns(B);
        block.serve(10_000);
        assertEquals(List.of(A, C), inSync());
        assertEquals("2 9", block.on(C));
    }

    @Test
    void aRetiringMirrorIsNotGivenUpWhileItWaitsBehindOtherResyncs() {
        given("2! 9", "2 9");
        fixture.linkBreaks(B);
        block.serve(500);
        moveBToC();
        block.serve(15_000);
        ListPermits.Permit others = fixture.occupyPermits(ListPermits.Use.LISTING, B);
        fixture.linkReturns(B);
        block.serve(610_000);
        assertEquals(List.of(A), inSync());

        others.release();
        block.serve(10_000);
        assertEquals(List.of(A, C), inSync());
        assertEquals("2 9", block.on(C));
    }

    /** Those who hold the permits may be waiting for retiring mirrors themselves. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRetiringMirrorDoesNotQueueWithTheResyncThatWaitsForIt(boolean queuedFirst) {
        given("2! 9", "2 9");
        block.listManyPages();
        fixture.linkBreaks(B);
        block.serve(500);
        moveBToC();
        block.hang(A, queuedFirst);
        block.serve(200);
        fixture.occupyPermits(ListPermits.Use.SHORT_COPY, B);
        fixture.linkReturns(B);
        block.serve(100);
        block.hang(A, false);
        block.serve(60_000);
        assertEquals(List.of(A, C), inSync());
        assertEquals("2 9", block.on(C));
    }

    @Test
    void restartsOfAResyncThatWaitsForADamagedBlockAreNotProgress() {
        given("2! 9", "2 9");
        block.listManyPages();
        fixture.linkBreaks(B);
        block.serve(500);
        moveBToC();
        block.serve(5000);
        ListPermits.Permit others = fixture.occupyPermits(ListPermits.Use.SHORT_COPY, B);
        assertFalse(others.granted(fixture.now()));

        for (int i = 0; i < 7; i++) {
            block.replaceSnapshot();
            block.serve(5000);
        }
        assertEquals(8, fixture.notes(Note.ResyncStarted.class).size());
        assertTrue(others.granted(fixture.now()));
    }

    @Test
    void aRetiringMirrorThatNeverReturnsIsReplacedInTheEnd() {
        given("2! 9", "2 9");
        fixture.linkBreaks(B);
        block.serve(500);
        moveBToC();
        block.serve(610_000);
        assertEquals(List.of(A, C), inSync());
    }

    /** B left at seq 8, and its version 9 is from a write that was never acknowledged. */
    @Test
    void aReturningMirrorSuppliesOnlyTheVersionsThatItSharesWithTheExtent() {
        use(new CoordinatorFixture(List.of(A), PLENTY, PLENTY));
        fixture.linkBreaks(B);
        fixture.taken(A);
        fixture.taken(B);
        given("2! 9! 12", "2 9");
        fixture.linkReturns(B);
        block.serve(5000);
        assertEquals(List.of(A, B), inSync());
        assertEquals(List.of("2 9! 12", "2 9! 12"), List.of(block.on(A), block.on(B)));
    }

    @Test
    void aSurplusMirrorLeavesOnlyWhenItsVersionsAreDurableOnAnother() {
        use(CoordinatorFixture.wantingOneMirror());
        given("2! 9", "2 9");
        fixture.retire(B);
        block.serve(5000);
        assertEquals(List.of(A), inSync());
        assertEquals("2 9", block.flushedOn(A));
    }

    /** The search ends before the new mirror joins, or after it because of a slow disk. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMirrorThatWasSearchedDuringItsResyncDoesNotLeaveWithTheLastCopy(boolean slow) {
        given("2 9", "2 9");
        block.put(C, "0");
        fixture.place(C);
        fixture.readRows();
        fixture.linkReturns(C);
        for (int i = 0; i < 200 && fixture.notes(Note.BlocksCopied.class).isEmpty(); i++) {
            block.serve(25);
        }
        block.put(A, "2! 9");
        block.put(B, "2! 9");
        block.hang(A, slow);
        block.scrub(A);
        block.serve(3000);
        assertEquals(List.of(A, B, C), inSync());
        block.hang(A, false);

        fixture.retire(C);
        block.serve(5000);
        assertEquals(List.of(A, B), inSync());
        assertEquals("2 9", block.on(A));
    }

    @Test
    void aSurplusMirrorFirstRepairsCurrentVersions() {
        use(CoordinatorFixture.wantingOneMirror());
        block.put(A, "9!");
        block.put(B, "9");
        fixture.retire(B);
        block.serve(5000);
        assertEquals(List.of(A), inSync());
        assertEquals("9", block.flushedOn(A));
    }

    @Test
    void aSurplusMirrorStaysWhileABlockCannotBeCompared() {
        use(CoordinatorFixture.wantingOneMirror());
        given("2! 9!", "2 9!");
        fixture.retire(B);
        block.serve(15_000);
        assertEquals(List.of(A, B), inSync());
        assertEquals(List.of(0L), fixture.coordinator().unreadableBlocks().boxed().toList());
    }
}
