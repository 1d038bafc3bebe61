package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.MirrorId;
import org.junit.jupiter.api.Test;

final class SlowMirrorsTest {

    private static final MirrorId MIRROR = new MirrorId(1);
    private static final long REST = SlowMirrors.INITIAL_BACKOFF;

    private final SlowMirrors slow = new SlowMirrors();

    @Test
    void aMirrorThatWasNeverSlowJoinsAtOnce() {
        slow.removed(new MirrorId(2), 0);
        assertTrue(slow.mayJoin(MIRROR, 0, 0));
    }

    @Test
    void aSlowMirrorMustKeepUpDuringItsBackoff() {
        slow.removed(MIRROR, 0);
        assertFalse(slow.mayJoin(MIRROR, -REST, REST - 1));
        assertFalse(slow.mayJoin(MIRROR, 1, REST), "it lagged a moment ago");
        assertTrue(slow.mayJoin(MIRROR, 0, REST));
    }

    @Test
    void theBackoffGrowsUpToALimit() {
        long now = 0;
        long longest = 0;
        for (int i = 0; i < 20; i++) {
            slow.removed(MIRROR, now);
            long rest = 1;
            while (!slow.mayJoin(MIRROR, now, now + rest)) {
                rest += REST / 2;
            }
            assertTrue(rest > longest || rest > SlowMirrors.MAX_BACKOFF - REST);
            longest = rest;
            now += rest;
        }
        assertTrue(longest <= SlowMirrors.MAX_BACKOFF + REST);
    }

    @Test
    void theBackoffResetsAfterALongHealthyPeriod() {
        slow.removed(MIRROR, 0);
        slow.removed(MIRROR, 100 * REST);
        assertTrue(slow.mayJoin(MIRROR, 100 * REST, 101 * REST));
    }
}
