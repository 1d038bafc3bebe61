package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests an extent with three mirrors, whose coordinator is on the server of A. */
final class ImpairedServerTest {

    private static final List<MirrorId> ALL = List.of(A, B, C);
    private static final List<MirrorId> NONE = List.of();

    private CoordinatorFixture fixture = withPolicy(new VolumePolicy(3, 1));

    private static CoordinatorFixture withPolicy(VolumePolicy policy) {
        CoordinatorFixture fixture = CoordinatorFixture.withThreeMembers(policy);
        fixture.judged(ALL, NONE, NONE);
        ALL.forEach(fixture::writes);
        return fixture;
    }

    private List<MirrorId> inSyncAfter(long millis) {
        fixture.pass(millis);
        return fixture.coordinator().status().getFirst().row().inSync();
    }

    @Test
    void theMirrorOnAnImpairedServerLeavesOnceTheExtentIsUsed() {
        fixture.judged(ALL, List.of(B), NONE);
        assertEquals(ALL, inSyncAfter(1000));
        fixture.read(0);
        assertEquals(List.of(A, C), inSyncAfter(100));
    }

    @Test
    void theMirrorStaysOutWhileTheExtentIsOnlyRead() {
        fixture.judged(ALL, List.of(B), NONE);
        fixture.read(0);
        fixture.pass(200);
        fixture.startCopying(new BlockSet());
        fixture.pass(10_000);
        assertFalse(fixture.taken(B).stream().anyMatch(MirrorRequest.Flush.class::isInstance));
        fixture.judged(ALL, NONE, NONE);
        fixture.pass(25);
        assertTrue(fixture.taken(B).stream().anyMatch(MirrorRequest.Flush.class::isInstance));
    }

    @Test
    void theCoordinatorKeepsItsOwnMirror() {
        fixture.judged(ALL, List.of(A), NONE);
        fixture.write(0, 1);
        assertEquals(ALL, inSyncAfter(1000));
    }

    @Test
    void twoCopiesAndTheMinimumsRemain() {
        fixture.judged(ALL, List.of(B, C), NONE);
        fixture.write(0, 1);
        assertEquals(ALL, inSyncAfter(1000));
        for (VolumePolicy policy :
                List.of(new VolumePolicy(3, 3), new VolumePolicy(3, 1).withMinCopies(3))) {
            fixture = withPolicy(policy);
            fixture.judged(ALL, List.of(B), NONE);
            fixture.write(0, 1);
            assertEquals(ALL, inSyncAfter(1000), policy::toString);
        }
    }

    private CoordinatorFixture.Outcome writeWhileBIsFull() {
        fixture.room(B, 0);
        fixture.read(0);
        fixture.pass(500);
        return fixture.write(0, 1);
    }

    @Test
    void aWriteContinuesWithoutAMirrorWhoseFileSystemOthersHaveFilled() {
        CoordinatorFixture.Outcome write = writeWhileBIsFull();
        assertEquals(ALL, inSyncAfter(2000));
        fixture.judged(ALL, NONE, List.of(B));
        assertEquals(List.of(A, C), inSyncAfter(100));
        assertEquals("done", write.toString());
    }

    @Test
    void aDeviceThatItsOwnDataHasFilledKeepsItsMirror() {
        CoordinatorFixture.Outcome write = writeWhileBIsFull();
        assertEquals(ALL, inSyncAfter(4100));
        assertEquals("NO_SPACE", write.toString());
        assertEquals("NO_SPACE", fixture.write(0, 1).toString(), "only the first write waits");
    }

    @Test
    void aFullMirrorStaysIfTooFewOthersHaveSpace() {
        fixture.judged(ALL, NONE, List.of(B));
        fixture.room(C, 1 << 20);
        assertEquals("NO_SPACE", writeWhileBIsFull().toString());
        assertEquals(ALL, inSyncAfter(1000));
    }

    private void loseBothLinks() {
        fixture.linkBreaks(B);
        fixture.linkBreaks(C);
        fixture.write(0, 1);
    }

    @Test
    void aCoordinatorThatLosesBothOtherMirrorsSuspectsItself() {
        loseBothLinks();
        assertEquals(ALL, inSyncAfter(10_000));
        assertTrue(fixture.coordinator().suspectsOwnLink());
        assertTrue(fixture.coordinator().unsettled(), "its server must poll the rows");
    }

    @Test
    void linksThatKeepBreakingCountAsLost() {
        fixture = CoordinatorFixture.withThreeMembers(new VolumePolicy(3, 1));
        fixture.judged(ALL, NONE, NONE);
        fixture.writes(A);
        fixture.write(0, 1);
        for (int second = 0; second < 10; second++) {
            assertEquals(ALL, inSyncAfter(1000));
            List.of(B, C).forEach(fixture::linkIsRedialled);
            List.of(B, C).forEach(fixture::linkReturns);
        }
    }

    @Test
    void itRemovesThemOnceTheLeaderMissesOneOfThemToo() {
        loseBothLinks();
        fixture.judged(List.of(A, C), NONE, NONE);
        assertEquals(List.of(A), inSyncAfter(500));
    }

    @Test
    void itRemovesThemIfNoOtherServerHasTakenTheVolume() {
        fixture.coordinator().trustOwnLink();
        loseBothLinks();
        assertEquals(List.of(A), inSyncAfter(500));
    }

    @Test
    void itSuspectsALaterFaultAgain() {
        fixture.coordinator().trustOwnLink();
        fixture.pass(61_000);

        loseBothLinks();

        assertEquals(ALL, inSyncAfter(10_000));
    }

    @Test
    void idleLinksAreNoFault() {
        List.of(B, C).forEach(fixture::linkIsRedialled);
        List.of(B, C).forEach(fixture::linkReturns);
        for (int step = 0; step < 100; step++) {
            fixture.pass(100);
            assertFalse(fixture.coordinator().suspectsOwnLink());
        }
    }

    @Test
    void itRemovesOneLostMirrorAtOnce() {
        fixture.linkBreaks(B);
        fixture.write(0, 1);
        assertEquals(List.of(A, C), inSyncAfter(250));
    }
}
