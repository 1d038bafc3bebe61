package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests an extent with three mirrors, of which B is on a slow device. */
final class AvoidanceRuleTest {

    private static final VolumePolicy DEFAULT = new VolumePolicy(3, 1);

    private CoordinatorFixture fixture = withSlowB(DEFAULT);

    private static CoordinatorFixture withSlowB(VolumePolicy policy) {
        CoordinatorFixture fixture = CoordinatorFixture.withThreeMembers(policy);
        fixture.slow(B);
        return fixture;
    }

    private List<MirrorId> inSync() {
        return fixture.coordinator().status().getFirst().row().inSync();
    }

    /** All mirrors append a write, and these complete the flush after it. */
    private CoordinatorFixture.Outcome flushOn(MirrorId... mirrors) {
        fixture.write(0, 1);
        List.of(A, B, C).forEach(fixture::written);
        CoordinatorFixture.Outcome flush = fixture.flush();
        List.of(mirrors).forEach(fixture::answerFlush);
        return flush;
    }

    /** B leaves, and then catches up as a resync target. */
    private void keepBOut() {
        flushOn(A, C);
        fixture.pass(200);
        fixture.startCopying(new BlockSet());
        fixture.pass(10_000);
        assertFalse(beginsToJoin());
    }

    /** The first step of a join is a flush of the target. */
    private boolean beginsToJoin() {
        return fixture.taken(B).stream().anyMatch(MirrorRequest.Flush.class::isInstance);
    }

    @Test
    void aFlushDoesNotWaitForASlowDevice() {
        CoordinatorFixture.Outcome flush = flushOn(A, C);
        fixture.pass(50);
        assertEquals("open", flush.toString());
        fixture.pass(50);
        assertEquals("done", flush.toString());
        assertEquals(List.of(A, C), inSync());
    }

    @Test
    void aSlowMirrorRejoinsWhenAnotherServerEntersMaintenanceMode() {
        keepBOut();
        fixture.enterMaintenance(C);
        fixture.pass(100);
        assertTrue(beginsToJoin());
    }

    @Test
    void aWriteDoesNotWaitForASlowDevice() {
        CoordinatorFixture.Outcome write = fixture.write(0, 1);
        List.of(A, C).forEach(fixture::written);
        fixture.pass(100);
        assertEquals("done", write.toString());
    }

    @Test
    void aMirrorThatDelaysNobodyStays() {
        flushOn(A, B, C);
        fixture.pass(1000);
        assertEquals(List.of(A, B, C), inSync());
    }

    @Test
    void aLateMirrorOnAnotherDeviceStays() {
        flushOn(A, B);
        fixture.pass(1000);
        assertEquals(List.of(A, B, C), inSync());
    }

    @Test
    void aMirrorThatIsLateTooIsNoCopy() {
        flushOn(A);
        fixture.pass(1000);
        assertEquals(List.of(A, B, C), inSync());
    }

    @Test
    void aMirrorOnASecondSlowDeviceIsNoCopy() {
        fixture.slow(B, C);
        flushOn(A, C);
        fixture.pass(1000);
        assertEquals(List.of(A, B, C), inSync());
    }

    @Test
    void theLastTwoCopiesStay() {
        flushOn(A, C);
        fixture.linkBreaks(C);
        fixture.pass(1000);
        assertEquals(List.of(A, B), inSync());
    }

    @Test
    void theMinimumsOfTheVolumeHold() {
        for (VolumePolicy policy : List.of(new VolumePolicy(3, 3), DEFAULT.withMinCopies(3))) {
            fixture = withSlowB(policy);
            flushOn(A, C);
            fixture.pass(1000);
            assertEquals(List.of(A, B, C), inSync(), policy::toString);
        }
    }

    @Test
    void theMirrorRejoinsWhenItsDeviceRecovers() {
        keepBOut();
        fixture.slow();
        fixture.pass(25);
        fixture.answerFlush(B);
        var join = CoordinatorFixture.only(fixture.taken(B), MirrorRequest.JoinReady.class);
        fixture.reply(B, new MirrorReply.Ready(join.id()));
        fixture.pass(500);
        assertTrue(inSync().contains(B));
    }

    @Test
    void theMirrorRejoinsWhenAnotherCopyIsLost() {
        keepBOut();
        fixture.linkBreaks(C);
        fixture.pass(25);
        assertTrue(beginsToJoin());
    }

    @Test
    void theMirrorRejoinsAMinuteAfterTheLastWrite() {
        keepBOut();
        fixture.write(1, 1);
        List.of(A, B, C).forEach(fixture::written);
        fixture.pass(59_000);
        assertFalse(beginsToJoin());
        fixture.pass(2000);
        assertTrue(beginsToJoin());
    }

    @Test
    void theMirrorRejoinsForAMove() {
        keepBOut();
        fixture.retire(C);
        fixture.pass(25);
        assertTrue(beginsToJoin());
    }

    @Test
    void theMirrorRejoinsForAFlatten() {
        keepBOut();
        fixture.coordinator().flattenBegins();
        fixture.pass(25);
        assertTrue(beginsToJoin());
    }

    @Test
    void aMirrorThatIsKeptOutTakesNoCopyBandwidth() {
        flushOn(A, C);
        fixture.pass(200);
        assertTrue(fixture.coordinator().needsCopyBandwidth());
        fixture.startCopying(new BlockSet());
        assertFalse(fixture.coordinator().needsCopyBandwidth());
    }

    /** Writes a range again and again. A and C append each write, and B none. */
    private CoordinatorFixture.Outcome outrunB(int writes, int blocks) {
        fixture.writes(A);
        fixture.writes(C);
        CoordinatorFixture.Outcome last = fixture.write(0, blocks);
        for (int i = 1; i < writes; i++) {
            last = fixture.write(0, blocks);
        }
        fixture.pass(25);
        return last;
    }

    private boolean isFencedAgain() {
        return fixture.taken(B).stream().anyMatch(MirrorRequest.Fence.class::isInstance);
    }

    @Test
    void writesWaitForATargetOnlyWhileItIsNeeded() {
        keepBOut();
        assertEquals("done", outrunB(100, 1).toString());

        fixture.linkBreaks(C);
        fixture.pass(500);
        CoordinatorFixture.Outcome write = outrunB(1, 1);
        assertEquals("open", write.toString());
        fixture.written(B);
        fixture.pass(25);
        assertEquals("done", write.toString());
    }

    @Test
    void writesDoNotWaitForATargetThatHangs() {
        keepBOut();
        fixture.linkBreaks(C);
        fixture.pass(500);
        CoordinatorFixture.Outcome write = outrunB(100, 1);
        assertEquals("open", write.toString());
        fixture.pass(5100);
        assertEquals("done", write.toString());
    }

    @Test
    void writesDoNotWaitForATargetDuringItsBackoff() {
        fixture = CoordinatorFixture.reaching(List.of(A, B));
        fixture.slow(B);
        fixture.write(0, 1);
        fixture.written(A);
        fixture.pass(5500);
        fixture.startCopying(new BlockSet());
        assertEquals("done", outrunB(100, 1).toString());
    }

    @Test
    void aTargetThatCannotKeepUpIsResyncedOnlyAfterAPause() {
        keepBOut();
        outrunB(25, 256);
        fixture.pass(59_000);
        assertFalse(isFencedAgain());
        assertFalse(fixture.coordinator().needsCopyBandwidth());
        fixture.pass(2000);
        assertTrue(isFencedAgain());
    }

    @Test
    void thePauseEndsWhenAnotherCopyIsLost() {
        keepBOut();
        outrunB(25, 256);
        fixture.pass(1000);
        fixture.linkBreaks(C);
        fixture.pass(25);
        assertTrue(isFencedAgain());
    }
}
