package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import org.junit.jupiter.api.Test;

final class CatchUpTest {

    private static final BlockSet COMPLETE = new BlockSet();

    private final CatchUp catchUp = new CatchUp();
    private final BlockSet stale = new BlockSet();

    CatchUpTest() {
        stale.add(new BlockRange(7, 1));
    }

    @Test
    void aRestartedResyncStillTrustsTheVersionsThatTheMirrorHadShared() {
        catchUp.resyncStarts(8, COMPLETE);
        catchUp.resyncStarts(20, stale);

        assertTrue(catchUp.shares(7, 8));
        assertFalse(catchUp.shares(7, 9));
        assertTrue(catchUp.shares(6, 20));
    }

    @Test
    void aBlockThatWasStaleBeforeIsNotTrusted() {
        catchUp.resyncStarts(8, stale);
        assertFalse(catchUp.shares(7, 2));
    }

    @Test
    void aMirrorThatHasLostWritesStartsAgain() {
        catchUp.resyncStarts(8, COMPLETE);
        catchUp.resyncStarts(4, stale);
        assertFalse(catchUp.shares(7, 2));
    }

    @Test
    void theWaitForALostVersionSurvivesARestartButNotTheCatchUp() {
        catchUp.resyncStarts(0, COMPLETE);
        assertEquals(0, catchUp.lostFor(100));
        catchUp.resyncStarts(5, stale);
        assertEquals(50, catchUp.lostFor(150));
        catchUp.resyncStarts(9, COMPLETE);
        assertEquals(0, catchUp.lostFor(200));
    }

    @Test
    void aCatchUpThatBeganUnderAnotherCoordinatorIsRememberedToo() {
        catchUp.resyncStarts(8, stale);
        stale.add(new BlockRange(6, 1));
        catchUp.resyncStarts(20, stale);

        assertTrue(catchUp.shares(6, 8));
        assertFalse(catchUp.shares(7, 8));
    }
}
